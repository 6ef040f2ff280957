# Alert rules for Prometheus. They expect that the job of all Venation commands is called "venation".
groups:
  - name: venation
    rules:
      - alert: VenationDown
        expr: up{job="venation"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer, or cannot read its status."
      - alert: VenationRejectsFrames
        expr: increase(venation_rejected_frames_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has rejected frames ({{ $labels.reason }}). Check the memory and the disk of the sender."
      - alert: VenationRefusesDatagrams
        expr: rate(venation_refused_datagrams_total[5m]) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} receives forged or damaged datagrams."
      - alert: VenationSessionsFail
        expr: increase(venation_sessions_total{result="failed"}[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Transfers fail at {{ $labels.instance }}. Its output has the reasons."
      - alert: VenationLinkDisconnected
        expr: venation_link_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} is not connected to {{ $labels.instance }}. `venation link status` has the last error."
      - alert: VenationLinkWithoutCopy
        expr: venation_link_copies == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No other site copies a stream of {{ $labels.instance }}. Add the stream there, and check its permissions."
      - alert: VenationLinkOneDisk
        expr: venation_link_in_sync_sites < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No other site is in sync with {{ $labels.instance }}, so none can take over. See `venation link status`."
      - alert: VenationLinkArbiterDown
        expr: venation_link_arbiter_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use its arbiter, which is unreachable or full. `venation link status` has the error."
      - alert: VenationLinkFailoverPaused
        expr: venation_link_failover_paused == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Automatic failover is paused at {{ $labels.instance }}. End that with `venation link arbiter --resume`."
      - alert: VenationLinkStalled
        expr: venation_link_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The link between {{ $labels.instance }} and {{ $labels.peer }} makes no progress. `venation link status` has the likely cause."
      - alert: VenationLinkLags
        expr: venation_link_lag_seconds > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.peer }} is more than a minute behind {{ $labels.instance }}."
      - alert: VenationLinkCopyBehind
        expr: venation_link_behind_seconds > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The copy at {{ $labels.instance }} is more than a minute behind its source. A take-over there would lose data."
      - alert: VenationLinkDamaged
        expr: venation_link_damaged_segments > 0 or venation_link_missing_frames > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A journal of {{ $labels.instance }} has damage that no site has repaired. Run `venation link verify`."
      - alert: VenationLinkNotScrubbed
        expr: venation_link_scrub_age_seconds > 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A journal of {{ $labels.instance }} has not been verified for a week. Run `venation link verify`."
      - alert: VenationLinkGapRecorded
        expr: delta(venation_link_gaps[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A stream of {{ $labels.instance }} has a new gap. Its consumers stop there until they are moved."
      - alert: VenationLinkGapNoted
        expr: delta(venation_link_gap_notes[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A stream of {{ $labels.instance }} has a new note of a {{ $labels.kind }} gap. `venation link status` has the cause."
      - alert: VenationLinkHasTail
        expr: venation_link_tails > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A rewind or a restart has moved messages of {{ $labels.instance }} into a separate journal. Read it, and delete it. `venation link status` names it."
      - alert: VenationLinkSitesDisagree
        expr: venation_link_peer_alert == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} and {{ $labels.peer }} disagree about a stream. `venation link status` has the remedy."
      - alert: VenationLinkRoleUnsettled
        expr: venation_link_role{role=~"handing_over|superseded"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is neither the original nor a copy ({{ $labels.role }}). See `venation link status`."
      - alert: VenationLinkSiteInOldEpoch
        expr: venation_link_peer_in_epoch == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} has not seen the epoch of {{ $labels.instance }}. Connect it, or keep writers away from it."
      - alert: VenationLinkAlone
        expr: venation_link_alone == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} acknowledges in-sync and Kafka's acks=all without a copy. Connect another site."
      - alert: VenationLinkDeletesUnreplicated
        expr: increase(venation_link_unreplicated_deleted_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has deleted messages that another site lacked. Keep more, or repair the link."
      - alert: VenationLinkDeletesUnread
        expr: increase(venation_link_unread_deleted_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has deleted messages that a consumer had not read. Keep more, or start the consumer."
      - alert: VenationLinkConsumerBlocked
        expr: venation_link_consumer_blocked == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The consumer {{ $labels.consumer }} at {{ $labels.instance }} cannot continue. `venation link status` has the remedy."
      - alert: VenationLinkConsumerLags
        expr: venation_link_consumer_lag_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The consumer {{ $labels.consumer }} at {{ $labels.instance }} is more than an hour behind."
      - alert: VenationLinkCredentials
        expr: venation_link_credential_warnings > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires soon or has expired, or a changed file of credentials is invalid. `venation link status` names it."
      - alert: VenationLinkTimeAhead
        expr: venation_link_time_ahead_seconds > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The time of a stream is ahead of the clock of {{ $labels.instance }}. Check the clocks of the sites."
      - alert: VenationDiskAlmostFull
        expr: venation_disk_free_bytes / venation_disk_size_bytes < 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than 5 % of the disk of {{ $labels.instance }} is free."
      - alert: VenationNodesGone
        expr: venation_nodes{state="gone"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach some nodes. Start them, or use `venation node remove`."
      - alert: VenationNodeLied
        expr: venation_lying_nodes > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has evidence against a node. `venation node status` names the file."
      - alert: VenationLedgerWaits
        expr: venation_ledger_waiting_commands > 0 and changes(venation_ledger_height[2m]) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The ledger does not answer {{ $labels.instance }}. `venation ledger members` lists the nodes that must run."
      - alert: VenationStoreLacksCopies
        expr: venation_store_incomplete_frames > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Frames have too few copies. The page of {{ $labels.instance }} names the missing nodes."
      - alert: VenationStoreCannotWrite
        expr: venation_store_unwritable_shards > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Too few nodes run to store files, as seen by {{ $labels.instance }}."
