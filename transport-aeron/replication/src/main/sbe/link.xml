<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Replication of a journal (io.venation.link). The sink connects and names its position. The source then sends the
  sealed frames after it, as they are in its journal.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.link"
                   id="19"
                   version="5" semanticVersion="5"
                   description="a journal, from its source to its sinks"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>
  <types>
    <type name="StreamId" primitiveType="uint8" length="16" description="random, one per stream"/>
    <type name="ReceiptBytes" primitiveType="uint8" length="128" description="receipt of a frame (frame.xml)"/>
    <type name="HeadMagic" primitiveType="uint8" length="8" description="the bytes VENHEAD1"/>
    <type name="PublicKey" primitiveType="uint8" length="32" description="Ed25519 (RFC 8032)"/>
    <type name="Signature" primitiveType="uint8" length="64" description="Ed25519 (RFC 8032)"/>
    <type name="SignedHeadBytes" primitiveType="uint8" length="208" description="the fields of a SignedHead"/>
    <enum name="FollowResult" encodingType="uint8" description="answer to FollowRequest">
      <validValue name="STREAMING">0</validValue>
      <validValue name="OTHER_HISTORY">1</validValue>
      <validValue name="NOT_KEPT">2</validValue>
      <validValue name="NO_STREAM">3</validValue>
    </enum>
    <enum name="ContentKind" encodingType="uint8" description="meaning of the payloads of a stream">
      <validValue name="BYTES">0</validValue>
      <validValue name="MESSAGES">1</validValue>
    </enum>
  </types>

  <sbe:message name="FollowRequest" id="1" description="sink: requests all frames from a sequence">
    <field name="next" id="1" type="uint64" description="first requested sequence"/>
    <field name="chainHead" id="2" type="Digest" description="head of the sink's receipt chain before it"/>
    <field name="isEmpty" id="3" type="BooleanType" description="the sink has no journal: it takes what the source has kept"/>
    <field name="restarts" id="4" type="BooleanType" description="if frames are no longer kept, begin with the first kept one"/>
    <field name="streamId" id="5" type="StreamId" description="of the sink's journal"/>
    <field name="deduplicates" id="6" type="BooleanType" description="the source sends Batch messages, and repeated frames only as receipts"/>
    <field name="isOriginal" id="10" type="BooleanType" description="the sink's journal is no copy yet, so it can have frames of its own"/>
    <field name="hasMessages" id="11" type="BooleanType" description="of the sink's journal, for an original that has lost all its frames"/>
        <field name="process" id="12" type="int64" description="random, one for each start of the sink"/>
        <field name="vouchedHead" id="13" type="Digest" description="chain head at the end of the frames for which the sink vouches, if that is before next; otherwise zero"/>
    <data name="name" id="7" type="varBytes" description="name of the sink, 1..64 bytes of UTF-8"/>
    <data name="stream" id="8" type="varBytes" description="name of the stream, up to 1,024 bytes of UTF-8; empty if the source chooses"/>
    <data name="lineage" id="9" type="varBytes" description="the epochs of the sink's journal; empty without one"/>
        <data name="site" id="14" type="varBytes" description="id, first frame and provenance of the sink's directory"/>
  </sbe:message>
  <sbe:message name="FollowReply" id="2" description="source: the frames follow on the frame stream if the result is STREAMING">
    <field name="result" id="1" type="FollowResult"/>
    <field name="segmentFrames" id="2" type="uint32" description="frames of a full segment"/>
    <field name="streamId" id="3" type="StreamId"/>
    <field name="next" id="4" type="uint64" description="first sequence that follows; if the result is NOT_KEPT, the first that is kept"/>
    <field name="chainHead" id="5" type="Digest" description="head of the receipt chain before it"/>
    <field name="first" id="6" type="uint64" description="first frame that the source keeps"/>
    <field name="durable" id="7" type="uint64" description="end of its durable frames"/>
    <field name="suite" id="8" type="uint8" description="as in the receipts of this stream"/>
    <field name="content" id="9" type="ContentKind" description="can change while the stream has no frame"/>
    <field name="messageCount" id="11" type="int64" description="messages in the durable frames, -1 if unknown"/>
    <field name="isOriginal" id="12" type="BooleanType" description="false if the source is a copy"/>
    <field name="firstNumber" id="16" type="int64" description="of the first message that follows, if the sink must restart; otherwise, or if it is unknown, -1"/>
    <data name="stream" id="10" type="varBytes" description="name of the stream; with NO_STREAM, the names that the sink may read, for its user. Up to 1,024 bytes of UTF-8"/>
    <data name="lineage" id="13" type="varBytes" description="the epochs of the source; empty with NO_STREAM"/>
        <data name="site" id="14" type="varBytes" description="id, first frame and provenance of the source's directory; empty with NO_STREAM"/>
    <data name="gaps" id="15" type="varBytes" description="the frames that are given up, as in the state of a site; empty with NO_STREAM"/>
  </sbe:message>
  <sbe:message name="Beat" id="3" description="source: sent at the start of a lane, and at most every second if its durable position has changed">
    <field name="timeNs" id="1" type="int64" description="the source's clock; the sink repeats it"/>
    <field name="durable" id="2" type="uint64" description="next sequence that the source can send"/>
    <field name="messageCount" id="3" type="int64" description="messages before it, -1 if unknown"/>
    <field name="watermark" id="4" type="int64" description="frames from this sequence on lack an acknowledgement, even if they are durable at the sink; 2^48 - 1 if none does"/>
  </sbe:message>
  <sbe:message name="Durable" id="4" description="sink: reports its durable frames">
    <field name="next" id="1" type="uint64" description="all frames before this sequence are on disk"/>
    <field name="chainHead" id="2" type="Digest" description="head of the sink's receipt chain before it"/>
    <field name="timeNs" id="3" type="int64" description="time of the last Beat, 0 if it is already answered"/>
  </sbe:message>
  <sbe:message name="RepairRequest" id="5" description="either end: requests a frame that is damaged in its journal">
    <field name="sequence" id="1" type="uint64"/>
  </sbe:message>
  <sbe:message name="RepairPart" id="6" description="either end: a part of a sealed frame, in order; empty if the frame is missing or damaged there too">
    <field name="sequence" id="1" type="uint64"/>
    <field name="partOffset" id="2" type="uint32" description="of the part in the sealed frame"/>
    <field name="chainHead" id="3" type="Digest" description="head of the receipt chain before the frame, zero if unknown"/>
    <data name="content" id="4" type="varBytes" description="up to 6,224 bytes"/>
  </sbe:message>
  <sbe:message name="Batch" id="7" description="source: announces up to 16 frames. Those that are no repeats follow on the frame stream">
    <field name="first" id="1" type="uint64" description="sequence of the first frame"/>
    <field name="frameCount" id="2" type="uint8" description="1..16"/>
    <group name="repeats" id="3" dimensionType="groupSizeEncoding" description="frames whose 12,288 bytes equal those of an earlier frame">
      <field name="sequence" id="4" type="uint64"/>
      <field name="original" id="5" type="uint64" description="sequence of the earlier frame"/>
      <field name="receipt" id="6" type="ReceiptBytes"/>
    </group>
  </sbe:message>
  <sbe:message name="SignedHead" id="8" blockLength="208" description="either end: signs the frames that it has on disk. Also in the files heads-* of a journal, without message header">
    <field name="magic" id="1" type="HeadMagic"/>
    <field name="algorithm" id="2" type="uint8" description="1: Ed25519"/>
    <field name="suite" id="3" type="uint8" description="as in the receipts"/>
    <field name="reserved" id="4" type="uint16" description="0"/>
    <field name="size" id="5" type="uint32" description="frames on disk, from the first one of the segment"/>
    <field name="streamId" id="6" type="StreamId"/>
    <field name="firstSequence" id="7" type="uint64" description="of the segment"/>
    <field name="timeMs" id="8" type="int64" description="time of the signature, in ms since 1970, by the clock of the node"/>
    <field name="chainHead" id="9" type="Digest" description="head of the receipt chain before the segment"/>
    <field name="root" id="10" type="Digest" description="of the Merkle tree over the receipt ids of these frames"/>
    <field name="publicKey" id="11" type="PublicKey" description="of the node"/>
    <field name="signature" id="12" type="Signature" description="of all bytes before it"/>
  </sbe:message>
  <sbe:message name="FrameProof" id="9" description="file: proves that nodes had a frame on disk. Without message header">
    <field name="magic" id="1" type="Magic" description="the letters PF"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <group name="heads" id="3" dimensionType="groupSizeEncoding" description="1..65. The first one has the most frames">
      <field name="head" id="4" type="SignedHeadBytes"/>
      <data name="consistency" id="5" type="varBytes" description="MerkleProof: the tree of the first head begins with the tree of this one"/>
    </group>
    <data name="inclusion" id="6" type="varBytes" description="MerkleProof: the frame is in the tree of the first head"/>
    <data name="frame" id="7" type="varBytes" description="the sealed frame (frame.xml)"/>
  </sbe:message>
  <sbe:message name="Content" id="10" description="source: precedes the first frame of a lane">
    <field name="content" id="1" type="ContentKind"/>
  </sbe:message>
  <sbe:message name="LaneSwitch" id="11" description="either end: its next messages belong to this lane">
    <field name="lane" id="1" type="int32" description="1 or more"/>
  </sbe:message>
  <sbe:message name="LaneEnd" id="12" description="either end: ends the current lane. The session continues">
    <field name="isRejected" id="1" type="BooleanType" description="a frame did not verify"/>
    <data name="text" id="2" type="varBytes" description="one line for the user, up to 1,024 bytes of UTF-8"/>
  </sbe:message>
  <sbe:message name="Ping" id="13" description="source: sent every second, outside all lanes. The sink returns it">
    <field name="timeNs" id="1" type="int64" description="the source's clock"/>
  </sbe:message>
  <sbe:message name="ChainRequest" id="15" description="sink: after OTHER_HISTORY, requests the chain head before a frame">
    <field name="sequence" id="1" type="uint64"/>
  </sbe:message>
  <sbe:message name="ChainReply" id="16" description="source: answers ChainRequest">
    <field name="sequence" id="1" type="uint64"/>
    <field name="chainHead" id="2" type="Digest"/>
    <field name="isKept" id="3" type="BooleanType" description="false if the source cannot compute the head"/>
  </sbe:message>
<sbe:message name="SiteReport" id="17" description="either end, outside all lanes: describes a stream at its site">
        <field name="process" id="3" type="int64" description="random, one for each start of the site"/>
    <data name="stream" id="1" type="varBytes" description="name of the stream, up to 1,024 bytes of UTF-8"/>
    <data name="report" id="2" type="varBytes" description="role, epochs, position, and the steps of a switchover"/>
  </sbe:message>
  <sbe:message name="ConsumerPosition" id="18" description="either end of a streaming lane: the position of a shared consumer">
    <data name="name" id="1" type="varBytes" description="of the consumer, 1 to 64 bytes"/>
    <data name="position" id="2" type="varBytes" description="next message, epoch, removal and version vector"/>
  </sbe:message>
    <sbe:message name="FetchRequest" id="19" description="either end, outside all lanes: requests up to 16 frames for a promotion">
        <field name="next" id="1" type="uint64" description="first requested sequence"/>
        <field name="chainHead" id="2" type="Digest" description="head of the receipt chain before it"/>
        <data name="stream" id="3" type="varBytes" description="name of a reported stream"/>
    </sbe:message>

    <sbe:message name="FetchPart" id="20" description="either end: the next bytes of the requested sealed frames">
        <data name="content" id="1" type="varBytes" description="up to 6,224 bytes; empty at the end of the answer"/>
    </sbe:message>
    <sbe:message name="ConsumerCheck" id="21" description="source: the sink returns it when all earlier positions of the lane are durable">
        <field name="ticket" id="1" type="int64" description="rises with each check"/>
    </sbe:message>
</sbe:messageSchema>
