<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between nodes that keep or use a ledger (io.venation.host), besides those of the schema ledger. They travel on
  the TLS connection between two nodes.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.cluster"
                   id="22"
                   version="1"
                   semanticVersion="1"
                   description="frames and receipts of the ledger"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>

  <sbe:message name="GetFrames" id="1" description="requests frames of the ledger's state">
    <data name="digests" id="1" type="varBytes" description="up to 64 digests of 32 bytes"/>
  </sbe:message>
  <sbe:message name="Frame" id="2" description="answers a GetFrames, once for each digest">
    <field name="digest" id="1" type="Digest"/>
    <data name="frame" id="2" type="varBytes" description="12,288 bytes; empty if the node does not have the frame"/>
  </sbe:message>
  <sbe:message name="Receipt" id="3" description="to the node that has submitted a command">
    <data name="receipt" id="1" type="varBytes" description="see io.venation.ledger.CommitReceipt"/>
  </sbe:message>
  <sbe:message name="Prepare" id="4" description="from a member of the ledger to the next members: they start their cluster">
    <data name="epoch" id="1" type="varBytes" description="see io.venation.ledger.Epoch"/>
  </sbe:message>
  <sbe:message name="Present" id="5" description="to the members of the ledger: the sender can keep it, or does so"/>
  <sbe:message name="LogLost" id="6" description="to the members of the ledger: the sender is one of them, but has lost the log"/>
  <sbe:message name="Named" id="7" description="contains a message that belongs to a named ledger">
    <field name="ledger" id="1" type="Digest" description="its id"/>
    <data name="message" id="2" type="varBytes" description="of this schema, or of the schemas ledger and consensus, with its header"/>
  </sbe:message>
  <sbe:message name="Probing" id="8" description="the sender answers probes over UDP, so the receiver can test the path to it">
    <field name="isSearching" id="1" type="BooleanType" description="the sender has no contact with a cluster, and requests this message"/>
    <field name="isUnanswered" id="2" type="BooleanType" description="its probes of the receiver get no answer"/>
    <field name="missesLog" id="3" type="BooleanType" description="it is a member, and the log does not arrive at its ports"/>
  </sbe:message>
</sbe:messageSchema>
