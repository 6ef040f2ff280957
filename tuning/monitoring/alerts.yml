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
