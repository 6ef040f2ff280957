<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages with which a node joins a network, and with which a user controls a node (io.venation.host). They travel on
  the TLS connection between two nodes.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.node"
                   id="21"
                   version="1"
                   semanticVersion="1"
                   description="admission to a network, and control of a node"
                   byteOrder="littleEndian">
  <xi:include href="../../../../../dataplane/core/src/main/sbe/common-types.xml"/>
  <types>
    <type name="InvitationSecret" primitiveType="uint8" length="20" description="see io.venation.host.Invitation"/>
  </types>

  <sbe:message name="Join" id="1" description="from a new node to the member that has invited it">
    <field name="secret" id="1" type="InvitationSecret"/>
    <field name="usesStore" id="2" type="BooleanType" description="whether the new node stores frames for the network"/>
    <field name="trustsNobody" id="3" type="BooleanType" description="whether it wants members of the ledger that do not trust each other"/>
  </sbe:message>
  <sbe:message name="Joined" id="2" description="admits the node. It can now connect as a member">
    <field name="founder" id="1" type="Digest" description="id of the node that has founded the network"/>
    <field name="nonce" id="2" type="Digest" description="see io.venation.host.Founding"/>
  </sbe:message>
  <sbe:message name="Failure" id="3" description="the request failed. This is the last answer">
    <data name="reason" id="1" type="varBytes" description="one line for the user, UTF-8"/>
  </sbe:message>
  <sbe:message name="GetStatus" id="4" description="from a user"/>
  <sbe:message name="Status" id="5" description="one or more messages contain the answer to GetStatus or GetState">
    <field name="isLast" id="1" type="BooleanType"/>
    <data name="text" id="2" type="varBytes" description="UTF-8, or an io.venation.ledger.StateProof"/>
  </sbe:message>
  <sbe:message name="Tell" id="6" description="from a user: broadcasts data">
    <field name="deadlineMs" id="1" type="uint32"/>
    <data name="data" id="2" type="varBytes" description="up to 12,288 bytes"/>
  </sbe:message>
  <sbe:message name="Told" id="7" description="answers a Tell">
    <field name="liveCount" id="1" type="uint32" description="nodes that were not gone"/>
    <field name="deliveredCount" id="2" type="uint32" description="nodes that have the data"/>
    <field name="durationNs" id="3" type="uint64"/>
    <data name="certificate" id="4" type="varBytes" description="a file with the signatures of up to 100 of them"/>
  </sbe:message>
  <sbe:message name="Remove" id="9" description="from a user: excludes a node from the network for ever">
    <field name="node" id="1" type="Digest"/>
    <field name="isForced" id="2" type="BooleanType" description="even if a named ledger or a shard needs the node"/>
  </sbe:message>
  <sbe:message name="Removed" id="10" description="answers a Remove"/>
  <sbe:message name="GetState" id="11" description="from a user: requests a state of the ledger that enough members have signed">
    <field name="isLatest" id="1" type="BooleanType" description="whether it must contain all commands with an outcome"/>
  </sbe:message>
  <sbe:message name="GetFrame" id="12" description="from a user: requests a frame of such a state">
    <field name="digest" id="1" type="Digest"/>
  </sbe:message>
  <sbe:message name="StateFrame" id="13" description="answers a GetFrame">
    <data name="frame" id="1" type="varBytes" description="12,288 bytes"/>
  </sbe:message>
  <sbe:message name="Submit" id="14" description="from a user: submits a command to the ledger">
    <data name="command" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="Submitted" id="15" description="answers a Submit">
    <field name="height" id="1" type="uint64" description="0 if the outcome is unknown"/>
    <field name="index" id="2" type="uint32"/>
    <field name="durationNs" id="3" type="uint64"/>
    <data name="result" id="4" type="varBytes"/>
  </sbe:message>
  <sbe:message name="ReplaceMembers" id="16" description="from a user: gives the ledger other members">
    <field name="trustsNobody" id="2" type="BooleanType" description="whether some of the next members may lie"/>
    <data name="nodes" id="1" type="varBytes" description="ids of 1 to 13 nodes, 32 bytes each"/>
  </sbe:message>
  <sbe:message name="MembersReplaced" id="17" description="answers a ReplaceMembers, when a majority of them has the state">
    <field name="missingCount" id="1" type="uint8" description="number of members that must sign the change too; then nothing has changed yet"/>
  </sbe:message>
  <sbe:message name="Recover" id="18" description="from a user: gives the ledger other members after the loss of too many members">
    <field name="isConfirmed" id="1" type="BooleanType" description="otherwise the node only answers what would happen"/>
    <data name="nodes" id="2" type="varBytes" description="ids of up to 13 nodes, 32 bytes each; the node chooses if there is none"/>
  </sbe:message>
  <sbe:message name="Recovered" id="19" description="answers a Recover">
    <field name="height" id="1" type="uint64" description="later commands are lost"/>
    <field name="timeMs" id="2" type="uint64" description="log time of this height"/>
    <data name="members" id="3" type="varBytes" description="ids of the next members, 32 bytes each"/>
    <data name="lost" id="4" type="varBytes" description="ids of the members that must stay off, 32 bytes each"/>
  </sbe:message>
  <sbe:message name="PutFrames" id="20" description="from a user: stores frames in the network">
    <field name="id" id="1" type="uint64" description="the answer has the same one"/>
    <field name="sweep" id="2" type="uint64" description="number of the upload, see io.venation.cam.internal.StoreCommand"/>
    <field name="isMarks" id="4" type="BooleanType" description="whether the frames are the marks of this sweep, which full nodes store too"/>
    <data name="digests" id="3" type="varBytes" description="1 to 64 digests of 32 bytes. The node requests the frames that are missing"/>
  </sbe:message>
  <sbe:message name="FramesPut" id="21" description="answers a PutFrames, as soon as the frames are durable">
    <field name="id" id="1" type="uint64"/>
    <field name="copies" id="3" type="uint8" description="each frame is on the disks of at least so many holders"/>
    <field name="holders" id="4" type="uint8" description="nodes that should store each frame"/>
    <data name="problem" id="2" type="varBytes" description="one line for the user, UTF-8; empty if the frames are durable"/>
  </sbe:message>
  <sbe:message name="ReadFrames" id="22" description="to a node: requests frames of the network. To a user: requests frames that the user stores">
    <field name="isLocal" id="2" type="BooleanType" description="whether the receiver must not ask other nodes, which could ask it in turn"/>
    <data name="digests" id="1" type="varBytes" description="up to 16 digests of 32 bytes"/>
  </sbe:message>
  <sbe:message name="FramesRead" id="49" description="answers a ReadFrames, with up to four of its frames">
    <data name="digests" id="1" type="varBytes" description="1 to 4 digests of 32 bytes"/>
    <data name="frames" id="2" type="varBytes" description="12,288 bytes for each digest; empty if none of these frames was found"/>
  </sbe:message>
  <sbe:message name="CheckFrames" id="24" description="from a user or another node: lets a node verify its copies of frames">
    <field name="id" id="1" type="uint64" description="the answer has the same one"/>
    <field name="node" id="2" type="Digest" description="the receiver, or a node that the receiver asks"/>
    <field name="isQuick" id="4" type="BooleanType" description="whether the node only looks the frames up, and does not read them"/>
    <data name="digests" id="3" type="varBytes" description="up to 64 digests of 32 bytes"/>
  </sbe:message>
  <sbe:message name="FramesChecked" id="25" description="answers a CheckFrames">
    <field name="id" id="1" type="uint64"/>
    <field name="isSilent" id="2" type="BooleanType" description="whether the node has not answered the receiver"/>
    <field name="missing" id="3" type="uint64" description="bit i: the node has no undamaged copy of frame i"/>
  </sbe:message>
  <sbe:message name="GetDiskUsage" id="26" description="from another node: asks how much the receiver stores, and how busy it is"/>
  <sbe:message name="DiskUsage" id="27" description="answers a GetDiskUsage">
    <field name="totalBytes" id="1" type="uint64" description="size of the disk"/>
    <field name="freeBytes" id="2" type="uint64"/>
    <data name="frameCounts" id="3" type="varBytes" description="frames of the network on this disk: 8 bytes for each shard"/>
    <data name="readCounts" id="4" type="varBytes" description="frames read for users in the last minute: 8 bytes for each shard"/>
  </sbe:message>
  <sbe:message name="GetWork" id="28" description="from a stranger: asks for the work that makes it a guest of a public network"/>
  <sbe:message name="Work" id="29" description="answers a GetWork, see io.venation.guest.internal.ProofOfWork">
    <field name="network" id="1" type="Digest" description="id of the network"/>
    <field name="beacon" id="2" type="Digest"/>
    <field name="day" id="3" type="int64" description="of the beacon, days since 1970; 0 if the node has no beacon yet"/>
  </sbe:message>
  <sbe:message name="Prove" id="30" description="from a stranger: shows a proof of work">
    <field name="beacon" id="1" type="Digest"/>
    <field name="nonce" id="2" type="uint64"/>
  </sbe:message>
  <sbe:message name="Admitted" id="31" description="answers a Prove. The node can connect again as a guest"/>
  <sbe:message name="ListFrames" id="32" description="from a guest: asks for the frames of which it should hold extra copies">
    <field name="after" id="1" type="Digest" description="the answer contains later ones"/>
  </sbe:message>
  <sbe:message name="FrameList" id="33" description="answers a ListFrames">
    <data name="digests" id="1" type="varBytes" description="1,024 digests of 32 bytes, in ascending order; fewer at the end"/>
  </sbe:message>
  <sbe:message name="PutProvisional" id="40" description="from a user: changes the map of the ledger without a majority">
    <field name="isDelete" id="1" type="BooleanType"/>
    <data name="key" id="2" type="varBytes" description="up to 152 bytes"/>
    <data name="value" id="3" type="varBytes" description="up to 1,024 bytes"/>
  </sbe:message>
  <sbe:message name="ProvisionalPut" id="41" description="answers a PutProvisional">
    <field name="nodeCount" id="1" type="uint32" description="nodes that have the change on disk"/>
  </sbe:message>
  <sbe:message name="GetProvisional" id="42" description="from a user: requests the entries that provisional writes have changed. Status messages contain the answer">
    <data name="prefix" id="1" type="varBytes" description="of the keys"/>
  </sbe:message>
  <sbe:message name="ProvisionalEntries" id="43" description="answers a GetProvisional. Without message header">
    <field name="waitingCount" id="1" type="uint32" description="writes that the ledger has not merged yet"/>
    <group name="entries" id="2" dimensionType="groupSizeEncoding">
      <field name="isDeleted" id="3" type="BooleanType"/>
      <data name="key" id="4" type="varBytes"/>
      <data name="value" id="5" type="varBytes"/>
    </group>
  </sbe:message>
  <sbe:message name="CreateLedger" id="44" description="from a user: creates a named ledger">
    <field name="trustsNobody" id="1" type="BooleanType" description="whether some of its members may lie"/>
    <data name="nodes" id="2" type="varBytes" description="ids of 1 to 13 nodes, 32 bytes each"/>
    <data name="name" id="3" type="varBytes" description="ASCII"/>
  </sbe:message>
  <sbe:message name="LedgerCreated" id="45" description="answers a CreateLedger, when the ledger has ordered a command">
    <field name="missingCount" id="1" type="uint8" description="number of members of the main ledger that must sign too; then the ledger does not exist yet"/>
  </sbe:message>
  <sbe:message name="ForLedger" id="46" description="from a user: contains a request for a named ledger">
    <data name="name" id="1" type="varBytes" description="ASCII"/>
    <data name="request" id="2" type="varBytes" description="with its header"/>
  </sbe:message>
  <sbe:message name="SubmitForReceipt" id="47" description="from a user: submits a command. Status messages contain its io.venation.ledger.CommitReceipt">
    <data name="command" id="1" type="varBytes"/>
  </sbe:message>
  <sbe:message name="GetResolvedState" id="48" description="from a user: ends the transactions that have locked keys, then as GetState with isLatest">
    <field name="isPrefix" id="1" type="BooleanType" description="whether all keys count that begin with this one"/>
    <data name="key" id="2" type="varBytes"/>
  </sbe:message>
  <sbe:message name="DeliveryProof" id="8" description="file: proves that nodes have received data. Without message header">
    <field name="magic" id="1" type="Magic" description="the letters PD"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <data name="certificate" id="3" type="varBytes" description="see io.venation.node.Certificate"/>
    <data name="data" id="4" type="varBytes" description="up to 12,288 bytes"/>
  </sbe:message>
</sbe:messageSchema>
