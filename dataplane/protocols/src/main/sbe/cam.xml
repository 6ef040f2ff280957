<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.cam"
                   id="10"
                   version="1"
                   semanticVersion="1"
                   description="frames on several nodes"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <xi:include href="node-types.xml"/>
  <types>
    <enum name="StoreCommandKind" encodingType="uint8" description="what a command of the ledger does">
      <validValue name="OPEN">16</validValue>
      <validValue name="CLOSE">17</validValue>
      <validValue name="ABORT">18</validValue>
      <validValue name="REMOVE">19</validValue>
      <validValue name="CHANGE">20</validValue>
      <validValue name="COPIED">21</validValue>
      <validValue name="CANCEL">22</validValue>
      <validValue name="SWEEP">23</validValue>
      <validValue name="MARK">24</validValue>
      <validValue name="LOSE">25</validValue>
      <validValue name="CAPACITY">26</validValue>
      <validValue name="SPLIT">27</validValue>
      <validValue name="ASSIGN">28</validValue>
      <validValue name="DRAIN">29</validValue>
      <validValue name="COPIES">30</validValue>
    </enum>
  </types>

  <sbe:message name="ShardHolders" id="1" description="file: the holders of all shards. Without message header. Another frame has the shard of each placement slot">
    <field name="version" id="1" type="uint64" description="of the shard map"/>
    <field name="copies" id="2" type="uint8" description="holders that each shard should have"/>
    <group name="nodes" id="3" dimensionType="groupSizeEncoding" description="in the order of their ids">
      <field name="node" id="4" type="Words"/>
    </group>
    <group name="shards" id="5" dimensionType="groupSizeEncoding" description="1 to 256. All nodes are indexes of the group above">
      <field name="since" id="6" type="uint64" description="oldest version of the map that is valid for a put"/>
      <field name="joining" id="7" type="uint16" description="65,535 if there is none"/>
      <field name="leaving" id="8" type="uint16" description="65,535 if there is none"/>
      <group name="holders" id="9" dimensionType="groupSizeEncoding">
        <field name="holder" id="10" type="uint16"/>
      </group>
    </group>
  </sbe:message>

  <!-- Commands and entries of the ledger. Without message header. -->
  <sbe:message name="StoreCommand" id="2" description="the fields that a kind does not need are 0">
    <field name="kind" id="1" type="StoreCommandKind"/>
    <field name="shard" id="2" type="uint8"/>
    <field name="number" id="3" type="uint64" description="of the sweep, result of OPEN, since when the shard has its holders, version of the shard map, capacity in bytes, copies of each frame, or 1 to drain a node and 0 to use it again"/>
    <field name="digest" id="4" type="Words" description="root, snapshot, marks or node"/>
    <field name="leaving" id="5" type="Words" description="holder that the new node replaces"/>
    <field name="signature" id="6" type="SignatureWords" description="of the owner of a name"/>
    <field name="secret" id="7" type="Words" description="of an upload"/>
    <data name="name" id="8" type="varBytes" description="of a snapshot, in UTF-8"/>
  </sbe:message>
  <sbe:message name="StoreHead" id="3" description="entry h. The parts of the shard map are entries of their own">
    <field name="version" id="1" type="uint64" description="of the shard map"/>
    <field name="mapLength" id="2" type="uint32" description="bytes of the shard map"/>
    <field name="sweep" id="3" type="uint64" description="number of the latest sweep"/>
    <field name="sweepLimit" id="4" type="uint64" description="the sweep frees only frames with a lower number"/>
    <field name="marks" id="5" type="Words" description="object with the wanted frames; 0 until it is complete"/>
  </sbe:message>
  <sbe:message name="OpenUpload" id="4" description="an entry for each upload. Its key contains the hash of the secret">
    <field name="sweep" id="1" type="uint64" description="number that its frames get"/>
    <field name="openedMs" id="2" type="uint64" description="time of the ledger"/>
  </sbe:message>

  <!-- Messages between nodes. -->
  <sbe:message name="StoreFrames" id="5" description="asks a node to store frames">
    <field name="put" id="1" type="uint64" description="number that repeated messages share"/>
    <field name="version" id="2" type="uint64" description="latest change of these shards that the sender knows"/>
    <field name="isMarks" id="6" type="BooleanType" description="whether the frames are the marks of a sweep, which a full node stores too"/>
    <group name="frames" id="3" dimensionType="groupSizeEncoding" description="up to 1,600 different frames">
      <field name="frame" id="4" type="Words"/>
      <field name="sweep" id="5" type="uint64" description="number of the upload"/>
    </group>
  </sbe:message>
  <sbe:message name="FramesStored" id="6" description="the frames of StoreFrames are on disk">
    <field name="put" id="1" type="uint64"/>
    <field name="newCount" id="2" type="uint16" description="frames that were missing at first"/>
    <field name="signature" id="3" type="SignatureWords"/>
  </sbe:message>
  <sbe:message name="CompareShard" id="7" description="sum of all digests in a shard">
    <field name="shard" id="1" type="uint8"/>
    <field name="sum" id="2" type="Words"/>
  </sbe:message>
  <sbe:message name="ReconcileShard" id="8" description="finds the frames that one of two holders lacks">
    <field name="shard" id="1" type="uint8"/>
    <data name="ranges" id="2" type="varBytes" description="message of the schema reconciliation"/>
  </sbe:message>
  <sbe:message name="WantFrames" id="9" description="requests StoreFrames">
    <field name="sweepLimit" id="1" type="uint64" description="lowest sweep number of the requested frames"/>
    <group name="frames" id="2" dimensionType="groupSizeEncoding" description="up to 1,600 different frames">
      <field name="frame" id="3" type="Words"/>
    </group>
  </sbe:message>
  <sbe:message name="StoreState" id="10" description="durable state of a node: the part of the ledger that all nodes follow">
    <field name="sweep" id="1" type="uint64" description="number of the latest sweep"/>
    <field name="sweepLimit" id="2" type="uint64" description="the sweep frees only frames with a lower number"/>
    <field name="marks" id="3" type="Words" description="object with the wanted frames; 0 until it is complete"/>
    <data name="slots" id="4" type="varBytes" description="12,288 bytes: the shard of each placement slot"/>
    <data name="holders" id="5" type="varBytes" description="ShardHolders"/>
  </sbe:message>
</sbe:messageSchema>
