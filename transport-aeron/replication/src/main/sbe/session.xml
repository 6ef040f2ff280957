<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Handshake and end of every session (io.venation.session). A control stream carries these messages and those of the
  protocol. Each message consists of the message header, the body, and a 32-byte digest of this and all earlier messages
  (io.venation.session.ControlWriter). Never change OpenRequest or Failure: two releases refuse each other with them.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.session"
                   id="16"
                   version="1"
                   semanticVersion="1"
                   description="handshake and end of every session"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="FailureCode" encodingType="uint8" description="reason for the early end of a session; the text has the details">
      <validValue name="FAILED">0</validValue>
      <validValue name="PROTOCOL_VIOLATION">1</validValue>
      <validValue name="NO_COMMON_VERSION">2</validValue>
      <validValue name="BUSY">3</validValue>
      <validValue name="FRAME_REJECTED">4</validValue>
      <validValue name="INTERRUPTED">5</validValue>
    </enum>
  </types>

  <sbe:message name="OpenRequest" id="1" description="client: opens a session. The server replies to the host that has sent this message">
    <field name="protocol" id="1" type="uint16" description="schema id of the protocol"/>
    <field name="lowestVersion" id="2" type="uint16" description="the client's version of the protocol"/>
    <field name="highestVersion" id="3" type="uint16" description="the same number; the server refuses it unless it is its own"/>
    <field name="sessionId" id="4" type="uint64" description="random; the reply repeats it"/>
    <field name="replyStreamId" id="5" type="int32" description="Aeron stream for the replies"/>
    <field name="replyPort" id="6" type="uint16" description="UDP port for the replies, 0 on IPC"/>
    <field name="framesStreamId" id="7" type="int32" description="Aeron stream on which the client receives frames, 0 if it receives none"/>
    <field name="framesPort" id="8" type="uint16" description="UDP port of that stream, 0 on IPC"/>
    <field name="framesSessionId" id="9" type="int32" description="Aeron session of the frames that the client sends, 0 if it sends none"/>
    <field name="suite" id="10" type="uint8" description="as in the receipts of these frames"/>
  </sbe:message>
  <sbe:message name="OpenReply" id="2" description="server: accepts the session">
    <field name="sessionId" id="1" type="uint64"/>
    <field name="version" id="2" type="uint16" description="version of the protocol that both ends use"/>
    <field name="framesSessionId" id="3" type="int32" description="Aeron session of the frames that the server sends, 0 if it sends none"/>
    <field name="suite" id="4" type="uint8" description="as in the receipts of these frames"/>
  </sbe:message>
  <sbe:message name="Failure" id="3" description="either end: ends the session early">
    <field name="code" id="1" type="FailureCode"/>
    <data name="text" id="2" type="varBytes" description="one line for the user, up to 4,096 bytes of UTF-8"/>
  </sbe:message>
  <sbe:message name="Close" id="4" description="client: ends the session, because it has no more requests"/>
</sbe:messageSchema>
