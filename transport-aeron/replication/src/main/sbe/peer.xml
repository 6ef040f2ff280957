<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Requests of a peer to a served store. The server answers them in order.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.peer"
                   id="18"
                   version="3"
                   semanticVersion="3"
                   description="requests to a served store"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="ChangeLimit" encodingType="uint8" description="changes of the log that a request can see">
      <validValue name="DURABLE">0</validValue>
      <validValue name="PUBLISHED">1</validValue>
    </enum>
    <enum name="ChangeKind" encodingType="uint8" description="kind of a change">
      <validValue name="PUT">0</validValue>
      <validValue name="PIN">1</validValue>
      <validValue name="UNPIN">2</validValue>
      <validValue name="FREE">3</validValue>
      <validValue name="QUARANTINE">4</validValue>
      <validValue name="ROOTS_UNKNOWN">5</validValue>
      <validValue name="ROOTS_KNOWN">6</validValue>
    </enum>
    <enum name="LogResult" encodingType="uint8" description="result of a request for changes">
      <validValue name="OK">0</validValue>
      <validValue name="REPLACED">1</validValue>
      <validValue name="DAMAGED">2</validValue>
    </enum>
  </types>

  <sbe:message name="FramesRequest" id="1" description="requests frames by digest">
    <field name="number" id="1" type="uint64" description="number of the request, from 0"/>
    <data name="digests" id="2" type="varBytes" description="1..64 digests"/>
  </sbe:message>
  <sbe:message name="FramesReply" id="2" description="lists the requested frames that follow on the frame stream, in the same order">
    <field name="number" id="1" type="uint64"/>
    <field name="found" id="2" type="uint64" description="bit i is 1 if the store has frame i and sends it"/>
  </sbe:message>
  <sbe:message name="PositionRequest" id="3" description="requests the position of the store"/>
  <sbe:message name="PositionReply" id="4" description="the position of the store">
    <field name="position" id="1" type="uint64" description="next sequence of its journal"/>
    <field name="durablePosition" id="2" type="uint64" description="all records before it are on disk"/>
    <field name="frameCount" id="3" type="uint64"/>
  </sbe:message>
  <sbe:message name="RootsRequest" id="5" description="requests roots; from = 0 creates a new list">
    <field name="from" id="1" type="uint64" description="index of the first root"/>
  </sbe:message>
  <sbe:message name="RootsReply" id="6" description="some of the roots">
    <field name="total" id="1" type="uint64" description="number of roots in the list"/>
    <data name="digests" id="2" type="varBytes" description="up to 256 digests; none after the last root"/>
  </sbe:message>
  <sbe:message name="ReconciliationPart" id="7" description="a part of a reconciliation message or, from the server, of its answer">
    <field name="isLast" id="1" type="BooleanType" description="the message ends here; an empty message means that all ranges are settled"/>
    <data name="content" id="2" type="varBytes" description="up to 8,192 bytes"/>
  </sbe:message>
  <sbe:message name="LogRequest" id="8" description="requests the changes of the store after a position">
    <field name="changeLimit" id="1" type="ChangeLimit"/>
    <field name="count" id="2" type="uint16" description="maximum number of changes, 1..160"/>
    <data name="from" id="3" type="varBytes" description="store, generation, sequence and checksum as text, separated by spaces; empty: the log's end"/>
  </sbe:message>
  <sbe:message name="LogReply" id="9" description="some changes, in order">
    <field name="result" id="1" type="LogResult" description="without changes: the journal does not contain the position, or the record is damaged"/>
    <field name="end" id="2" type="uint64" description="sequence at which the log ends"/>
    <group name="changes" id="3" dimensionType="groupSizeEncoding">
      <field name="sequence" id="4" type="uint64"/>
      <field name="checksum" id="5" type="int64" description="checksum of the record before, u32; -1: unknown"/>
      <field name="kind" id="6" type="ChangeKind"/>
      <field name="isRoot" id="7" type="BooleanType" description="pin, unpin: whether the frame is a root at the log's end"/>
      <field name="digest" id="8" type="Digest" description="digest; zeroes for roots unknown and roots known"/>
    </group>
    <data name="next" id="9" type="varBytes" description="position after these changes, as in the request"/>
  </sbe:message>
  <sbe:message name="LogRootsRequest" id="10" description="requests the roots at the end of the log; from = 0 creates a new list">
    <field name="changeLimit" id="1" type="ChangeLimit"/>
    <field name="from" id="2" type="uint64" description="index of the first root"/>
  </sbe:message>
  <sbe:message name="LogRootsReply" id="11" description="some of these roots, in the order of their first pin">
    <field name="end" id="1" type="uint64" description="end of the log when the list was created"/>
    <field name="areUnknown" id="2" type="BooleanType" description="a damaged journal may have lost roots"/>
    <field name="total" id="3" type="uint64" description="number of roots in the list"/>
    <group name="roots" id="4" dimensionType="groupSizeEncoding">
      <field name="pins" id="5" type="uint64"/>
      <field name="digest" id="6" type="Digest" description="digest"/>
    </group>
  </sbe:message>
  <sbe:message name="LogRootRequest" id="12" description="requests whether a frame is a root at the end of the log">
    <field name="changeLimit" id="1" type="ChangeLimit"/>
    <field name="digest" id="2" type="Digest" description="digest"/>
  </sbe:message>
  <sbe:message name="LogRootReply" id="13" description="answers LogRootRequest">
    <field name="end" id="1" type="uint64" description="end of the log"/>
    <field name="isRoot" id="2" type="BooleanType"/>
  </sbe:message>
</sbe:messageSchema>
