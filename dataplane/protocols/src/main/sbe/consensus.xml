<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages of io.venation.consensus, the durable state of its members, and evidence against those that lie.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.consensus"
                   id="11"
                   version="1"
                   semanticVersion="1"
                   description="agreement of nodes that do not trust each other"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <xi:include href="node-types.xml"/>
  <types>
    <composite name="ScopeFields" description="an epoch of a ledger">
      <ref name="network" type="Words"/>
      <type name="epoch" primitiveType="uint64"/>
      <ref name="id" type="Words" description="hash of the epoch with its members"/>
    </composite>
    <composite name="BallotFields" description="a vote without its signature">
      <type name="round" primitiveType="uint64"/>
      <ref name="block" type="Words"/>
      <type name="parentRound" primitiveType="uint64"/>
      <ref name="decided" type="Words" description="the parent if its round is the one before; otherwise zeroes"/>
    </composite>
    <composite name="PositionFields" description="a block in the order of the decided ones">
      <type name="round" primitiveType="uint64"/>
      <ref name="block" type="Words"/>
      <type name="timeMs" primitiveType="uint64"/>
    </composite>
  </types>

  <!-- Without message header. -->
  <sbe:message name="BlockCertificate" id="1" description="votes of a quorum for a block">
    <field name="ballot" id="1" type="BallotFields"/>
    <group name="votes" id="2" dimensionType="groupSizeEncoding" description="up to 13">
      <field name="signature" id="3" type="SignatureWords"/>
    </group>
  </sbe:message>
  <sbe:message name="TimeoutCertificate" id="2" description="a quorum has given up all rounds up to one">
    <field name="round" id="1" type="uint64"/>
    <group name="votes" id="2" dimensionType="groupSizeEncoding" description="up to 13">
      <field name="certifiedRound" id="3" type="uint64" description="of the highest certificate that the member knows"/>
      <field name="signature" id="4" type="SignatureWords"/>
    </group>
  </sbe:message>
  <sbe:message name="Block" id="3" description="frames of commands. BLAKE3 of the id of the epoch and these bytes identifies it">
    <field name="round" id="1" type="uint64"/>
    <field name="timeMs" id="2" type="uint64"/>
    <group name="frames" id="3" dimensionType="groupSizeEncoding" description="up to 64">
      <field name="digest" id="4" type="Words"/>
    </group>
    <data name="parent" id="5" type="varBytes" description="BlockCertificate"/>
    <data name="timeouts" id="6" type="varBytes" description="TimeoutCertificate; empty if the parent has the round before"/>
  </sbe:message>

  <!-- Messages between members. -->
  <sbe:message name="Proposal" id="4" description="a block with the vote of its leader">
    <field name="signature" id="1" type="SignatureWords"/>
    <data name="block" id="2" type="varBytes" description="Block"/>
  </sbe:message>
  <sbe:message name="Vote" id="5" description="vote of the sender">
    <field name="ballot" id="1" type="BallotFields"/>
    <field name="signature" id="2" type="SignatureWords"/>
  </sbe:message>
  <sbe:message name="GiveUp" id="6" description="the sender gives up all rounds up to one">
    <field name="round" id="1" type="uint64"/>
    <field name="certifiedRound" id="2" type="uint64" description="that of the certificate"/>
    <field name="signature" id="3" type="SignatureWords"/>
    <data name="highest" id="5" type="varBytes" description="BlockCertificate"/>
  </sbe:message>
  <sbe:message name="Progress" id="7" description="the highest certificates that the sender knows">
    <data name="highest" id="1" type="varBytes" description="BlockCertificate"/>
    <data name="timeouts" id="2" type="varBytes" description="TimeoutCertificate of a later round, or empty"/>
  </sbe:message>
  <sbe:message name="Commands" id="8" description="a frame of commands from the node that has accepted them">
    <field name="signature" id="1" type="SignatureWords"/>
    <field name="number" id="2" type="uint64" description="random, so that an entry has another digest if the node submits it again"/>
    <data name="entry" id="3" type="varBytes" description="an entry of the ledger"/>
    <data name="group" id="4" type="varBytes" description="ids of 2 to 16 frames with this signature; empty or absent for one frame"/>
  </sbe:message>
  <sbe:message name="Want" id="9" description="requests a block and frames">
    <field name="block" id="1" type="Words" description="zeroes for none"/>
    <group name="frames" id="2" dimensionType="groupSizeEncoding" description="up to 64">
      <field name="digest" id="3" type="Words"/>
    </group>
  </sbe:message>
  <sbe:message name="Offer" id="22" description="undecided frames of the sender">
    <group name="frames" id="1" dimensionType="groupSizeEncoding" description="up to 64">
      <field name="digest" id="2" type="Words"/>
    </group>
  </sbe:message>
  <sbe:message name="Found" id="10" description="contains a requested block">
    <data name="block" id="1" type="varBytes" description="Block"/>
  </sbe:message>
  <sbe:message name="Accusation" id="11" description="evidence against a member">
    <data name="evidence" id="1" type="varBytes" description="Contradiction, HiddenCertificate or WrongVote"/>
  </sbe:message>
  <sbe:message name="Durable" id="12" description="durable state of a member, or a change of it with new blocks">
    <field name="lastRound" id="1" type="uint64"/>
    <field name="lockedRound" id="2" type="uint64"/>
    <field name="ballot" id="3" type="BallotFields" description="the last vote"/>
    <field name="applied" id="4" type="PositionFields" description="the ledger has applied everything up to here"/>
    <group name="blocks" id="5" dimensionType="groupSizeEncoding" description="later blocks">
      <data name="block" id="6" type="varBytes" description="Block"/>
    </group>
    <group name="frames" id="7" dimensionType="groupSizeEncoding" description="those of the first block, then those of the second one, and so on">
      <field name="signature" id="8" type="SignatureWords"/>
      <field name="number" id="9" type="uint64"/>
      <data name="entry" id="10" type="varBytes"/>
    </group>
    <data name="highest" id="11" type="varBytes" description="BlockCertificate"/>
    <data name="state" id="12" type="varBytes" description="of the ledger at that position"/>
    <data name="timeouts" id="13" type="varBytes" description="TimeoutCertificate of the last turn that was given up, or empty"/>
    <data name="groups" id="14" type="varBytes" description="for each frame: the number of its ids as u8, and the ids. Can be absent"/>
  </sbe:message>

  <!-- Messages between nodes with a ledger. -->
  <sbe:message name="InEpoch" id="16" description="a message of the consensus of one epoch">
    <field name="epoch" id="1" type="Words" description="id of the epoch"/>
    <data name="message" id="2" type="varBytes" description="one of the messages above, with its header"/>
  </sbe:message>
  <sbe:message name="Prepare" id="17" description="asks a member of a planned epoch to start">
    <data name="next" id="1" type="varBytes" description="Epoch of the ledger"/>
  </sbe:message>
  <sbe:message name="Ready" id="18" description="the sender has started">
    <field name="epoch" id="1" type="Words" description="id of the epoch"/>
  </sbe:message>
  <sbe:message name="Answered" id="19" description="answers a node that is no member">
    <field name="epoch" id="1" type="Words" description="id of the epoch"/>
    <data name="answer" id="2" type="varBytes" description="Answer of the ledger"/>
  </sbe:message>
  <sbe:message name="Epochs" id="20" description="durable state of a node">
    <group name="states" id="1" dimensionType="groupSizeEncoding">
      <data name="epoch" id="2" type="varBytes" description="Epoch of the ledger"/>
      <data name="state" id="3" type="varBytes" description="Durable, with its header"/>
    </group>
  </sbe:message>

  <sbe:message name="EpochState" id="21" description="durable state of a member, or a change of it">
    <data name="epoch" id="1" type="varBytes" description="Epoch of the ledger"/>
    <data name="state" id="2" type="varBytes" description="Durable, with its header"/>
  </sbe:message>

  <!-- Files. Without message header. -->
  <sbe:message name="Contradiction" id="13" description="file: two values for a statement that allows one">
    <field name="magic" id="1" type="Magic" description="the letters EC"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <data name="first" id="3" type="varBytes" description="Certificate of the overlay, with one signature"/>
    <data name="second" id="4" type="varBytes" description="the same with another value"/>
  </sbe:message>
  <sbe:message name="HiddenCertificate" id="14" description="file: a vote, and a later timeout that conceals the certificate of the parent">
    <field name="magic" id="1" type="Magic" description="the letters EH"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <field name="scope" id="3" type="ScopeFields"/>
    <field name="ballot" id="4" type="BallotFields"/>
    <field name="vote" id="5" type="SignatureWords"/>
    <field name="round" id="6" type="uint64" description="that the member has given up"/>
    <field name="certifiedRound" id="7" type="uint64"/>
    <field name="timeout" id="8" type="SignatureWords"/>
  </sbe:message>
  <sbe:message name="WrongVote" id="15" description="file: a vote for a block that breaks the rules">
    <field name="magic" id="1" type="Magic" description="the letters EV"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <field name="scope" id="3" type="ScopeFields"/>
    <field name="ballot" id="4" type="BallotFields"/>
    <field name="vote" id="5" type="SignatureWords"/>
    <data name="block" id="6" type="varBytes" description="Block"/>
  </sbe:message>
</sbe:messageSchema>
