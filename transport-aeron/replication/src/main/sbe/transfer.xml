<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The sender sends TransferRequest, and the receiver replies which form it stores.

  files    the sender sends the messages for each directory, file and link, then TransferEnd. If it continues an
           interrupted transfer, it first sends a FileCheck for each file that it has sent before, and the receiver
           answers each with a FileCheckReply
  object   the sender sends Offers, then ObjectEnd. The receiver answers each Offer with an OfferReply

  When all data is on disk, the receiver sends Complete.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.transfer"
                   id="17"
                   version="6"
                   semanticVersion="6"
                   description="files and objects, from a sender to a receiver"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="SourceKind" encodingType="uint8" description="what the sender sends">
      <validValue name="DIRECTORY">0</validValue>
      <validValue name="FILE">1</validValue>
      <validValue name="OBJECT">2</validValue>
    </enum>
    <enum name="TargetKind" encodingType="uint8" description="what the receiver stores">
      <validValue name="FILES">0</validValue>
      <validValue name="OBJECT">1</validValue>
    </enum>
    <enum name="EntryOutcome" encodingType="uint8" description="what the receiver reports about an entry">
      <validValue name="FAILED">0</validValue>
      <validValue name="WOULD_COPY">1</validValue>
      <validValue name="WOULD_DELETE">2</validValue>
      <validValue name="WARNING">3</validValue>
    </enum>
  </types>

  <sbe:message name="TransferRequest" id="1" description="sender: starts the transfer">
    <field name="sourceKind" id="1" type="SourceKind"/>
    <field name="overwrites" id="2" type="BooleanType" description="replace data that another source has sent under this name"/>
    <field name="source" id="3" type="Digest" description="SHA-256 of host name (on Linux with its line end), a zero byte and absolute path; only the same source may replace the name without overwrites"/>
    <field name="mode" id="5" type="uint16" description="of the source if it is a directory, as in DirectoryBegin; otherwise 0"/>
    <field name="features" id="6" type="uint16" description="1 incremental, 2 delete, 4 owners, 8 hard links, 16 dry run, 32 groups, 64 continue, 128 guard, 256 guard the name, 512 delete before, 1024 keep modes"/>
    <field name="deleteLimit" id="8" type="uint64" description="the receiver deletes at most so many entries; below 2^63"/>
    <field name="gid" id="9" type="uint32" description="of the source if it is a directory, as in DirectoryBegin; otherwise 0"/>
    <data name="name" id="4" type="varBytes" description="name of the data in an inbox"/>
    <data name="place" id="7" type="varBytes" description="empty, or for a directory: file system u64, flags u8, ancestors n × u64; at most 4096 bytes"/>
  </sbe:message>
  <sbe:message name="TransferReply" id="2" description="receiver: accepts the transfer">
    <field name="targetKind" id="1" type="TargetKind"/>
  </sbe:message>
  <sbe:message name="Complete" id="3" description="receiver: all data is verified and on disk">
    <field name="frameCount" id="1" type="uint64"/>
    <field name="chainHead" id="2" type="Digest"/>
    <field name="refusedModeCount" id="3" type="uint64" description="directories on which the receiver could not set sticky or setgid"/>
    <field name="deletedCount" id="4" type="uint64"/>
    <field name="droppedCount" id="5" type="uint64" description="sent files that the target could not take"/>
    <field name="droppedBytes" id="6" type="uint64" description="total length of these files"/>
  </sbe:message>

  <!-- Files -->
  <sbe:message name="DirectoryBegin" id="4" description="creates a directory, before its contents">
    <field name="mode" id="2" type="uint16" description="an existing directory loses the rights that this mode denies to other users"/>
    <field name="gid" id="3" type="uint32" description="the group to which the mode applies; 0 unless owners or groups were requested"/>
    <data name="path" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="FileBegin" id="5" description="starts a file: the next ceil(length / 12288) frames contain it">
    <field name="length" id="1" type="uint64"/>
    <field name="firstSequence" id="2" type="uint64"/>
    <data name="path" id="3" type="varBytes"/>
  </sbe:message>
  <sbe:message name="FileEnd" id="6" description="ends a file, with its expected hash">
    <field name="length" id="1" type="uint64"/>
    <field name="mode" id="2" type="uint16" description="permission bits, 0..0777"/>
    <field name="modifiedSeconds" id="3" type="int64"/>
    <field name="modifiedNanos" id="4" type="uint32"/>
    <field name="hash" id="5" type="Digest" description="BLAKE3(length u64, digests of the frames in order)"/>
    <field name="stamp" id="6" type="uint64" description="changes with the source; 0 if a change could go unnoticed"/>
    <field name="uid" id="7" type="uint32" description="0 unless owners were requested"/>
    <field name="gid" id="8" type="uint32"/>
  </sbe:message>
  <sbe:message name="SymbolicLink" id="7" description="created after all files">
    <field name="modifiedSeconds" id="1" type="int64"/>
    <field name="modifiedNanos" id="2" type="uint32"/>
    <field name="uid" id="5" type="uint32" description="0 unless owners were requested"/>
    <field name="gid" id="6" type="uint32"/>
    <data name="path" id="3" type="varBytes"/>
    <data name="text" id="4" type="varBytes"/>
  </sbe:message>
  <sbe:message name="DirectoryEnd" id="8" description="ends a directory; mode and time are set after all links were created">
    <field name="mode" id="1" type="uint16" description="permission bits, sticky and setgid"/>
    <field name="modifiedSeconds" id="2" type="int64"/>
    <field name="modifiedNanos" id="3" type="uint32"/>
    <field name="uid" id="5" type="uint32" description="0 unless owners were requested"/>
    <field name="gid" id="6" type="uint32"/>
    <data name="path" id="4" type="varBytes"/>
  </sbe:message>
  <sbe:message name="TransferEnd" id="9" description="ends the transfer: all data was sent">
    <field name="frameCount" id="1" type="uint64"/>
    <field name="fileCount" id="2" type="uint64"/>
    <field name="byteCount" id="3" type="uint64"/>
    <field name="chainHead" id="4" type="Digest"/>
    <field name="unreadCount" id="5" type="uint64" description="entries that the sender could not read; unless it is 0 or equals busyCount, nothing is deleted"/>
    <field name="busyCount" id="6" type="uint64" description="those of these entries that changed or vanished, and have a Keep"/>
  </sbe:message>
  <sbe:message name="FileCheck" id="13" description="asks whether a file is in place, so that it need not be sent again">
    <field name="length" id="1" type="uint64"/>
    <field name="mode" id="2" type="uint16" description="permission bits, 0..0777"/>
    <field name="modifiedSeconds" id="3" type="int64"/>
    <field name="modifiedNanos" id="4" type="uint32"/>
    <field name="elapsedMillis" id="5" type="uint64" description="time since the transfer began. A file that was put there earlier can be another version with the same length and time"/>
    <field name="stamp" id="7" type="uint64" description="as in ChangeCheck"/>
    <field name="uid" id="8" type="uint32" description="0 unless owners were requested"/>
    <field name="gid" id="9" type="uint32"/>
    <data name="path" id="6" type="varBytes"/>
  </sbe:message>
  <sbe:message name="FileCheckReply" id="14" description="answers the oldest unanswered FileCheck">
    <field name="isInPlace" id="1" type="BooleanType" description="a file with this length, mode and time is there, and was put there since the transfer began or verified with this stamp. It has the requested owner"/>
  </sbe:message>
  <sbe:message name="FileAbort" id="15" description="abandons the open file; its old copy stays">
    <field name="frameCount" id="1" type="uint64" description="frames of the transfer that were sent so far"/>
  </sbe:message>
  <sbe:message name="FileAbortReply" id="16" description="permits the frames of the next file">
    <field name="frameCount" id="1" type="uint64" description="as in FileAbort"/>
  </sbe:message>
  <sbe:message name="ChangeCheck" id="17" description="asks which files have changed since the receiver has verified them">
    <data name="files" id="1" type="varBytes" description="at most 8192 bytes; for each file: stamp u64, uid u32, gid u32, length of the path u16, path"/>
  </sbe:message>
  <sbe:message name="ChangeCheckReply" id="18" description="answers the oldest unanswered ChangeCheck">
    <data name="states" id="1" type="varBytes" description="one byte per file: 0 unchanged, 1 no old copy, 2 changed"/>
  </sbe:message>
  <sbe:message name="ChunkedFileBegin" id="19" description="starts a file whose chunks are offered">
    <field name="length" id="1" type="uint64"/>
    <data name="path" id="2" type="varBytes"/>
  </sbe:message>
  <sbe:message name="HardLink" id="20" description="gives a file of this transfer another name">
    <data name="path" id="1" type="varBytes"/>
    <data name="original" id="2" type="varBytes"/>
  </sbe:message>
  <sbe:message name="Exclude" id="21" description="adds a pattern for entries that must not be deleted">
    <data name="pattern" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="Keep" id="22" description="protects an entry and its contents from deletion">
    <data name="path" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="FilePreview" id="23" description="stands for a file in a dry run; the fields are those of FileEnd">
    <field name="length" id="1" type="uint64"/>
    <field name="mode" id="2" type="uint16"/>
    <field name="modifiedSeconds" id="3" type="int64"/>
    <field name="modifiedNanos" id="4" type="uint32"/>
    <field name="stamp" id="5" type="uint64"/>
    <field name="uid" id="6" type="uint32"/>
    <field name="gid" id="7" type="uint32"/>
    <data name="path" id="8" type="varBytes"/>
  </sbe:message>
  <sbe:message name="EntryReport" id="24" description="receiver: an entry has failed or has a warning, or a dry run has found a change">
    <field name="outcome" id="1" type="EntryOutcome"/>
    <data name="path" id="2" type="varBytes" description="at most 4096 bytes"/>
    <data name="reason" id="3" type="varBytes" description="UTF-8, at most 4096 bytes; empty for a change"/>
  </sbe:message>

  <sbe:message name="ScanEntry" id="25" description="names an entry of the source, for a deletion before the copy">
    <data name="path" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="ScanEnd" id="26" description="starts that deletion: all entries were named"/>

  <!-- Objects -->
  <sbe:message name="Offer" id="10" description="offers frames of the object, in the order in which they would be sent">
    <data name="digests" id="1" type="varBytes" description="digests, n × 32 bytes, 1 ≤ n ≤ 128"/>
    <data name="lengths" id="2" type="varBytes" description="for the chunks of a file n × u16, each 1..12288; empty for an object"/>
  </sbe:message>
  <sbe:message name="OfferReply" id="11" description="answers one or more Offers">
    <field name="count" id="1" type="uint16" description="number of offered frames that this message answers, starting with the oldest unanswered one"/>
    <data name="frames" id="2" type="varBytes" description="ceil(count / 8) bytes: bit i mod 8 of byte i / 8 is 1 if the receiver needs frame i"/>
  </sbe:message>
  <sbe:message name="ObjectEnd" id="12" description="all frames reachable from the root were offered">
    <field name="root" id="1" type="Digest" description="digest"/>
    <field name="offeredCount" id="2" type="uint64" description="number of offered frames"/>
    <field name="frameCount" id="3" type="uint64" description="number of sent frames"/>
    <field name="fileCount" id="4" type="uint64"/>
    <field name="byteCount" id="5" type="uint64" description="total length of these files"/>
    <field name="chainHead" id="6" type="Digest" description="over the receipts of the sent frames"/>
    <field name="unreadCount" id="7" type="uint64" description="entries that the sender could not read"/>
  </sbe:message>
</sbe:messageSchema>
