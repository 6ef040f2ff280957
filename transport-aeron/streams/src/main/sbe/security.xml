<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages of the TLS connection between two nodes (io.venation.security.internal.SecureConnection). Each message follows its
  length, a uint16 that counts the message header and the body.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.security"
                   id="20"
                   version="2"
                   semanticVersion="1"
                   description="TLS connection between two nodes"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>

  <sbe:message name="KeyNumbers" id="1" description="the first message of each end: it has installed keys for receiving, so the other end may send">
    <field name="clientId" id="1" type="uint64" description="random number of the client process, the same in all its connections to a listener"/>
    <field name="sender" id="2" type="uint32" description="under which the other end's sending endpoints send"/>
    <field name="receiver" id="3" type="uint32" description="under which the other end's receiving endpoints send"/>
    <field name="features" id="4" type="uint32" description="bit 0: network paths; bit 1: datagrams may use this connection; bit 2: they must"/>
  </sbe:message>
  <sbe:message name="Heartbeat" id="2" description="either end: if it has sent nothing for a second"/>
  <sbe:message name="End" id="3" description="either end: the last message">
    <data name="reason" id="1" type="varBytes" description="one line for the user, up to 1,024 bytes of UTF-8; empty if nothing failed"/>
  </sbe:message>
  <sbe:message name="Datagrams" id="4" description="either end, if both have network paths: datagrams follow up to the end of the message, each after its length as a uint16"/>
  <sbe:message name="AccessRequest" id="5" description="client, if both have network paths: asks whether this node may use the server"/>
  <sbe:message name="AccessReply" id="6" description="listener: answers AccessRequest">
    <data name="command" id="1" type="varBytes" description="that runs the server, up to 256 bytes of UTF-8"/>
    <data name="missingPermission" id="2" type="varBytes" description="with a placeholder for its object, up to 256 bytes of UTF-8; empty if none is missing"/>
  </sbe:message>
</sbe:messageSchema>
