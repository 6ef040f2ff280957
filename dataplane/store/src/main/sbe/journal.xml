<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The files of a journal (io.venation.journal) have no message headers. After its header page, a segment of format 2 contains a
  table of FrameEntry and the payloads. One of format 1 contains sealed frames (frame.xml) without gaps.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.journal"
                   id="7"
                   version="1"
                   semanticVersion="1"
                   description="files of a journal"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <types>
    <type name="JournalMagic" primitiveType="uint8" length="8" description="the bytes VENJOURN"/>
    <type name="StreamId" primitiveType="uint8" length="16" description="random, one per stream"/>
    <type name="PeerName" primitiveType="uint8" length="64" description="UTF-8, followed by zeroes"/>
    <type name="FailureText" primitiveType="uint8" length="256" description="UTF-8, followed by zeroes"/>
    <type name="TakeOverId" primitiveType="uint8" length="16" description="one per take-over"/>
    <enum name="HistoryKind" encodingType="uint8">
      <validValue name="TAKE_OVER" description="a copy became the original">1</validValue>
      <validValue name="ABANDONED" description="a take-over whose frames a rewind has removed">2</validValue>
      <validValue name="FORK" description="a rewind of this journal">3</validValue>
    </enum>
  </types>

  <sbe:message name="SegmentHeader" id="1" blockLength="96" description="start of the first page of each file; zeroes fill the page">
    <field name="magic" id="1" type="JournalMagic"/>
    <field name="version" id="2" type="uint16" description="format of the segment, 1 to 3. The control file has 4"/>
    <field name="suite" id="3" type="uint8" description="as in the receipts"/>
    <field name="reserved" id="4" type="uint8" description="0 in format 1. The content in format 2: 0 bytes, 1 messages"/>
    <field name="segmentFrames" id="5" type="uint32" description="frames of a full segment"/>
    <field name="streamId" id="6" type="StreamId"/>
    <field name="firstSequence" id="7" type="uint64" description="sequence of the first frame, a multiple of segmentFrames"/>
    <field name="chainHead" id="8" type="Digest" description="head of the receipt chain before the first frame"/>
    <field name="reserved2" id="9" type="uint64" description="0"/>
    <field name="reserved3" id="10" type="uint64" description="0"/>
    <field name="reserved4" id="11" type="uint32" description="0"/>
    <field name="checksum" id="12" type="uint32" description="CRC32C of the bytes before it"/>
  </sbe:message>
  <sbe:message name="JournalControl" id="2" blockLength="512" description="positions, second page of the control file. The writer sets the second copy of a position last">
    <field name="reserved1" id="1" type="uint64" description="any value"/>
    <field name="damagedSequence" id="2" type="uint64" description="1 + sequence of a damaged frame that a reader has found, 0 if there is none"/>
    <field name="writtenBefore" id="3" type="uint64" description="next sequence"/>
    <field name="writtenHead" id="4" type="Digest" description="head of the receipt chain before it"/>
    <field name="written" id="5" type="uint64"/>
    <field name="durableBefore" id="6" type="uint64" description="all frames before this sequence are on disk"/>
    <field name="durableHead" id="7" type="Digest"/>
    <field name="durable" id="8" type="uint64"/>
    <field name="reserved9" id="9" type="uint64" description="any value"/>
    <field name="refusedDatagrams" id="10" type="uint64" description="dropped by the processes that connect to other sites"/>
    <field name="damagedAgain" id="11" type="uint64" description="the same as damagedSequence; otherwise the disk has changed one of them"/>
    <field name="reserved12" id="12" type="uint64" description="any value"/>
    <field name="retentionMs" id="13" type="int64" description="time by which segments age, in ms since 1970; 0 before its first use"/>
    <field name="retentionUptimeMs" id="14" type="int64" description="monotonic clock of the system when retentionMs was set"/>
    <field name="checkpointMs" id="15" type="int64" description="retentionMs at the last checkpoint"/>
    <field name="checkpointClockMs" id="16" type="int64" description="clock of the system at the last checkpoint, in ms since 1970"/>
    <field name="reserved17" id="17" type="uint64" description="any value"/>
    <field name="isRewinding" id="18" type="uint64" description="all bits set while no segment may be deleted"/>
    <field name="reserved19" id="19" type="uint64" description="any value"/>
    <field name="reserved20" id="20" type="uint64" description="any value"/>
    <field name="reserved21" id="21" type="uint64" description="any value"/>
    <field name="reserved22" id="22" type="int64" description="any value"/>
    <field name="fileChanges" id="23" type="uint64" description="changes when readers must open their segments again"/>
    <field name="reserved24" id="24" type="uint64" description="any value"/>
    <field name="reserved25" id="25" type="uint64" description="any value"/>
    <field name="scrubbedMs" id="26" type="int64" description="end of the last complete scrub, in ms since 1970; 0 if there was none"/>
    <field name="scrubSequence" id="27" type="uint64" description="frame at which the scrub continues"/>
    <field name="damagedSegments" id="28" type="uint64" description="segments that the scrub has found damaged, and not yet repaired"/>
    <field name="consumerChanges" id="29" type="uint64" description="changes with the position of a shared consumer"/>
    <field name="unreplicatedDeleted" id="30" type="uint64" description="messages that the retention has deleted before a site had them"/>
    <field name="unreadDeleted" id="31" type="uint64" description="messages that the retention has deleted before a consumer had read them"/>
    <field name="otherDamage" id="32" type="uint64" description="1 + a damaged frame that waits for the repair of another segment; 0 if there is none"/>
    <field name="sourceWatermark" id="33" type="uint64" description="high watermark that the source has announced in the upper 48 bits, and a check of it and the epoch"/>
    <field name="reserved" id="34" type="uint64" description="any value"/>
        <field name="siteChanges" id="35" type="uint64" description="changes with the files site-0 and site-1"/>
        <field name="confirmations" id="36" type="uint64" description="changes with the position of any peer"/>
    <field name="expiredEnd" id="37" type="uint64" description="first message that has not expired in the upper 48 bits, and a check of it and the epoch"/>
    <field name="expiryCheckedMs" id="38" type="int64" description="the retention has looked for messages from before this time, in ms since 1970"/>
    <field name="lastRetention" id="39" type="uint64" description="monotonic clock in ms when a process last applied limits in the upper 48 bits, and a hash of these limits"/>
    <field name="stateCommit" id="40" type="int64" description="commit of the last state that is durable in both files; negative while that state is being written"/>
    <field name="positionsTag" id="41" type="uint64" description="hash of the stream and of the generation to which both positions belong"/>
    <field name="writtenCheck" id="42" type="uint64" description="hash of that tag and the written position"/>
    <field name="durableCheck" id="43" type="uint64" description="hash of that tag and the durable position"/>
    <field name="publications" id="44" type="uint64" description="changes when a holder of the lock has made the positions anew"/>
    <field name="failedForce" id="45" type="uint64" description="all bits set from a failed force of a segment until its frames are written again"/>
    <field name="awaitsPeers" id="46" type="uint64" description="all bits set while an original that has just started asks its peers"/>
    <field name="foundBefore" id="47" type="uint64" description="a reader has forced the frames before this sequence"/>
    <field name="foundHead" id="48" type="Digest"/>
    <field name="found" id="49" type="uint64"/>
    <field name="foundCheck" id="50" type="uint64" description="hash of the stream, the generation, the publications and that position"/>
  </sbe:message>
  <sbe:message name="PeerEntry" id="3" blockLength="512" description="state of the stream at another site, from the third page of the control file">
    <field name="name" id="1" type="PeerName"/>
    <field name="state" id="2" type="uint64" description="1 streaming, 0 unreachable"/>
    <field name="durable" id="3" type="uint64" description="all frames before this sequence are on disk there"/>
    <field name="heardMs" id="4" type="int64" description="time of its last message, in ms since 1970"/>
    <field name="roundTripNs" id="5" type="int64" description="-1 if unknown"/>
    <field name="lossPpm" id="6" type="int64" description="lost datagrams in a million, -1 if unknown"/>
    <field name="bytesPerSecond" id="7" type="int64" description="rate of the last second"/>
    <field name="lineBytesPerSecond" id="8" type="int64" description="capacity of the line, -1 if unknown"/>
    <field name="failure" id="9" type="FailureText" description="last failure"/>
    <field name="heardNs" id="10" type="int64" description="time of its last message by the monotonic clock of the system"/>
    <field name="checkedNs" id="11" type="int64" description="when the next fields were set, by the same clock. They are valid for 15 s"/>
    <field name="stallCause" id="12" type="uint64" description="0 if the link is not stalled"/>
    <field name="waitingSinceMs" id="13" type="int64" description="start of the stall, in ms since 1970"/>
    <field name="path" id="14" type="uint64" description="network path, 0 if it is unknown"/>
    <field name="pathRoundTripNs" id="15" type="int64" description="of the last probe of the path, 0 if there is none"/>
    <field name="confirmed" id="16" type="uint64" description="the last position that the site has reported as a sink of this journal"/>
    <field name="proof" id="17" type="uint64" description="checksum of the name, confirmed, and the epoch of that report"/>
    <field name="reserved" id="18" type="int64" description="any value"/>
    <field name="messageCount" id="19" type="int64" description="messages in the frames before durable, if the site is a source; -1 if unknown"/>
    <field name="epochTag" id="20" type="uint64" description="XOR of the halves of the id of its last known epoch, 0 if unknown"/>
    <field name="reserved2" id="21" type="uint64" description="any value"/>
    <field name="alert" id="22" type="uint64" description="0, or the code of a disagreement about the original"/>
    <field name="isSource" id="23" type="uint64" description="1 if durable is the end that the site has announced as a source"/>
        <field name="first" id="24" type="uint64" description="upper 54 bits: the site has received all frames from here on. Lower bits: that number modulo 1,021"/>
        <field name="directoryTag" id="25" type="uint64" description="XOR of the halves of the id of its directory, 0 if it has none"/>
        <field name="keyTag" id="26" type="uint64" description="the upper 40 bits of the id of its key, and 24 bits of a checksum of the name and both tags"/>
  </sbe:message>
  <sbe:message name="FrameEntry" id="4" blockLength="80" description="one frame in the table of a segment of format 2; zeroes until it is written">
    <field name="r96Digest" id="1" type="Digest" description="as in the receipt"/>
    <field name="digest" id="2" type="Digest" description="as in the receipt"/>
    <field name="payloadOffset" id="3" type="uint64" description="bytes from the start of the file"/>
    <field name="payloadLength" id="4" type="uint32" description="0..12,288"/>
    <field name="checksum" id="5" type="uint32" description="CRC32C of the sequence as a u64, payloadOffset and payloadLength"/>
  </sbe:message>
  <sbe:message name="HistoryEntry" id="5" blockLength="80" description="a take-over or a fork, in the history of the state">
    <field name="takeOverId" id="1" type="TakeOverId" description="in a fork, the take-over that has permitted it"/>
    <field name="sequence" id="2" type="uint64" description="first frame of the new writer, or first removed frame"/>
    <field name="chainHead" id="3" type="Digest" description="head of the receipt chain before it"/>
    <field name="generation" id="4" type="uint64" description="of a fork, from 1; otherwise 0"/>
    <field name="messageNumber" id="5" type="int64" description="first message that a fork has removed, -1 in a stream of bytes; otherwise 0"/>
    <field name="kind" id="6" type="HistoryKind"/>
  </sbe:message>
</sbe:messageSchema>
