<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Entries, answers, proofs and stored values of io.venation.ledger.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.ledger"
                   id="9"
                   version="1"
                   semanticVersion="1"
                   description="a log and a map on which several nodes agree"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <xi:include href="node-types.xml"/>
  <types>
    <composite name="shortBytes" description="a length and as many bytes">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="AnswerCode" encodingType="uint8" description="what the ledger has done with a frame of commands">
      <validValue name="APPLIED">0</validValue>
      <validValue name="OUT_OF_ORDER">1</validValue>
      <validValue name="UNKNOWN_CLIENT">2</validValue>
      <validValue name="NOT_STARTED">3</validValue>
      <validValue name="CLOSED">4</validValue>
      <validValue name="DAMAGED">5</validValue>
      <validValue name="STATE_MISSING">6</validValue>
    </enum>
    <enum name="MapCondition" encodingType="uint8" description="when a command changes an entry of the map">
      <validValue name="ALWAYS">0</validValue>
      <validValue name="IF_ABSENT">1</validValue>
      <validValue name="IF_VALUE">2</validValue>
      <validValue name="PROVISIONAL" description="the command is a ProvisionalWrite">3</validValue>
    </enum>
    <enum name="TransactionStep" encodingType="uint8" description="first byte of a command. The numbers of MapCondition are lower">
      <validValue name="PREPARE">16</validValue>
      <validValue name="COMMIT">17</validValue>
      <validValue name="ABORT">18</validValue>
      <validValue name="RESOLVE">19</validValue>
      <validValue name="INTRODUCE">20</validValue>
    </enum>
    <enum name="TransactionStatus" encodingType="uint8" description="what a ledger knows about a transaction">
      <validValue name="PREPARED">0</validValue>
      <validValue name="COMMITTED">1</validValue>
      <validValue name="ABORTED">2</validValue>
      <validValue name="CONDITION_FAILED" description="aborted, because an entry had another value">3</validValue>
      <validValue name="LOCKED" description="aborted, because another transaction had locked a key">4</validValue>
      <validValue name="FORGOTTEN" description="its deadline is over, and the ledger has no record of it">5</validValue>
      <validValue name="UNKNOWN_SIGNERS" description="the ledger does not know the members that have signed a receipt. Nothing has changed">6</validValue>
      <validValue name="REFUSED" description="the command is malformed, or lacks a valid receipt. It has not reached the state machine">7</validValue>
      <validValue name="INTRODUCED" description="result of INTRODUCE">8</validValue>
    </enum>
    <composite name="StateFields" description="a state of the ledger that its members sign">
      <type name="epoch" primitiveType="uint64"/>
      <type name="membersSince" primitiveType="uint64" description="the first epoch with these members"/>
      <type name="height" primitiveType="uint64" description="frames in the log"/>
      <ref name="logRoot" type="Words" description="root of the Merkle tree over all heights"/>
      <ref name="stateRoot" type="Words" description="root of the map that contains the whole state"/>
      <type name="logTimeMs" primitiveType="uint64"/>
    </composite>
  </types>

  <!-- Payloads of frames. Each log entry is a receipt (128 bytes) with the payload of its frame. -->
  <sbe:message name="CommandBatch" id="1" description="successive commands of a client">
    <field name="client" id="1" type="uint64"/>
    <field name="token" id="2" type="Words" description="only the client and the members know it"/>
    <field name="first" id="3" type="uint64" description="number of the first command, from 1"/>
    <field name="answered" id="4" type="uint64" description="the client has the results up to this number"/>
    <group name="commands" id="5" dimensionType="groupSizeEncoding">
      <field name="withReceipt" id="6" type="BooleanType"/>
      <data name="command" id="7" type="shortBytes"/>
    </group>
  </sbe:message>
  <sbe:message name="Register" id="2" description="registers a client. Its id is the height of this frame">
    <field name="tokenHash" id="1" type="Words" description="BLAKE3 hash of its token"/>
  </sbe:message>
  <sbe:message name="Candidate" id="3" description="plans the next epoch, which is also the result">
    <field name="signature" id="1" type="SignatureWords" description="of a member"/>
    <field name="timeMs" id="2" type="uint64" description="when the member has signed"/>
    <data name="epoch" id="3" type="shortBytes" description="Epoch, with the next attempt"/>
  </sbe:message>
  <sbe:message name="Close" id="4" description="ends the epoch. The result is the next Epoch">
    <field name="attempt" id="1" type="uint64" description="the latest one"/>
    <field name="signature" id="2" type="SignatureWords" description="of a member"/>
  </sbe:message>
  <sbe:message name="Start" id="5" description="begins an epoch">
    <data name="proof" id="1" type="shortBytes" description="CommitReceipt of the Close, or Recovery"/>
  </sbe:message>
  <sbe:message name="Accusation" id="30" description="proves that a member has lied">
    <data name="evidence" id="1" type="shortBytes" description="a message of the schema consensus: Contradiction, HiddenCertificate or WrongVote"/>
  </sbe:message>
  <sbe:message name="Tick" id="40" description="requests a state from members that do not trust each other"/>

  <sbe:message name="Answer" id="6" description="results of successive commands">
    <field name="code" id="1" type="AnswerCode"/>
    <field name="client" id="2" type="uint64"/>
    <field name="first" id="3" type="uint64" description="number of the first command; 0 if the frame had none of a client. If a Candidate is refused, the next attempt"/>
    <group name="outcomes" id="4" dimensionType="groupSizeEncoding">
      <field name="height" id="5" type="uint64"/>
      <field name="index" id="6" type="uint16"/>
      <data name="result" id="7" type="shortBytes"/>
    </group>
  </sbe:message>

  <!-- Messages between nodes. -->
  <sbe:message name="Vote" id="7" description="signature of a member">
    <field name="state" id="1" type="StateFields"/>
    <field name="signature" id="2" type="SignatureWords"/>
  </sbe:message>
  <sbe:message name="Head" id="8" description="a state that enough members have signed">
    <field name="state" id="1" type="StateFields"/>
    <group name="signatures" id="2" dimensionType="groupSizeEncoding" description="up to 13">
      <field name="signature" id="3" type="SignatureWords"/>
    </group>
  </sbe:message>
  <sbe:message name="WantProof" id="9" description="requests the proof with which the next epoch has begun">
    <field name="epoch" id="1" type="uint64" description="the latest one that the sender knows"/>
  </sbe:message>
  <sbe:message name="Proof" id="10" description="proves the beginning of an epoch">
    <data name="proof" id="1" type="shortBytes" description="CommitReceipt or Recovery"/>
  </sbe:message>
  <sbe:message name="Confirm" id="41" description="the user of the sender wants a recovery">
    <data name="recovery" id="1" type="shortBytes" description="Recovery with the confirmation of the sender"/>
  </sbe:message>
  <sbe:message name="History" id="11" description="durable state of a node: how the members changed since the founding">
    <group name="proofs" id="1" dimensionType="groupSizeEncoding">
      <data name="proof" id="2" type="shortBytes" description="CommitReceipt or Recovery"/>
    </group>
    <data name="head" id="3" type="shortBytes" description="Head with the latest state that the node has on its disk; empty if there is none"/>
    <data name="branch" id="4" type="shortBytes" description="root of the map with the provisional writes, 32 bytes; empty if there was none"/>
  </sbe:message>

  <sbe:message name="KnownWrites" id="22" description="announces provisional writes">
    <data name="clock" id="1" type="shortBytes" description="of the writes that the sender has on its disk"/>
  </sbe:message>
  <sbe:message name="WantWrites" id="23" description="requests provisional writes">
    <data name="clock" id="1" type="shortBytes" description="of the writes that the sender has already"/>
  </sbe:message>
  <sbe:message name="NextWrites" id="24" description="contains successive provisional writes">
    <group name="writes" id="1" dimensionType="groupSizeEncoding">
      <data name="write" id="2" type="shortBytes" description="ProvisionalWrite"/>
    </group>
  </sbe:message>

  <!-- Without message header. -->
  <sbe:message name="Epoch" id="12" description="members of the ledger for some time. If they do not trust each other, a zero follows">
    <field name="number" id="1" type="uint64"/>
    <field name="attempt" id="2" type="uint64"/>
    <group name="members" id="3" dimensionType="groupSizeEncoding" description="1 to 13">
      <field name="node" id="4" type="Words"/>
    </group>
  </sbe:message>
  <sbe:message name="CommandResult" id="13" description="leaf of the Merkle tree of a height">
    <field name="client" id="1" type="uint64" description="0 for commands that change the ledger itself"/>
    <field name="number" id="2" type="uint64"/>
    <field name="height" id="3" type="uint64" description="where the command was applied; lower than that of the frame if this one repeats it"/>
    <field name="index" id="4" type="uint16"/>
    <data name="command" id="5" type="shortBytes"/>
    <data name="result" id="6" type="shortBytes"/>
  </sbe:message>
  <sbe:message name="CommitReceipt" id="14" description="file: proves a command and its result">
    <field name="magic" id="1" type="Magic" description="the letters PL"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <field name="network" id="3" type="Words"/>
    <field name="state" id="4" type="StateFields" description="that enough members have signed"/>
    <field name="frame" id="5" type="uint64" description="index of the frame in the log"/>
    <field name="frameReceipt" id="6" type="Words" description="receipt id of the frame"/>
    <field name="commandsRoot" id="7" type="Words" description="root of the Merkle tree over the commands of the frame"/>
    <field name="commandIndex" id="8" type="uint16" description="in that tree"/>
    <field name="commandCount" id="9" type="uint16" description="in that tree"/>
    <group name="commandPath" id="10" dimensionType="groupSizeEncoding">
      <field name="hash" id="11" type="Words"/>
    </group>
    <group name="framePath" id="12" dimensionType="groupSizeEncoding">
      <field name="hash" id="13" type="Words"/>
    </group>
    <group name="signatures" id="14" dimensionType="groupSizeEncoding">
      <field name="signature" id="15" type="SignatureWords"/>
    </group>
    <data name="command" id="16" type="shortBytes" description="CommandResult"/>
  </sbe:message>

  <sbe:message name="Recovery" id="20" description="begins an epoch after the loss of too many members">
    <field name="magic" id="1" type="Magic" description="the letters PR"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <field name="network" id="3" type="Words"/>
    <field name="state" id="4" type="StateFields" description="with which the epoch begins"/>
    <field name="signature" id="5" type="SignatureWords" description="of a member of the last epoch"/>
    <group name="signatures" id="6" dimensionType="groupSizeEncoding" description="of the members that have signed the state">
      <field name="vote" id="7" type="SignatureWords"/>
    </group>
    <data name="epoch" id="8" type="shortBytes" description="Epoch"/>
  </sbe:message>
  <sbe:message name="Confirmations" id="42" description="follows a Recovery if the old members do not trust each other">
    <group name="members" id="1" dimensionType="groupSizeEncoding" description="up to 13">
      <field name="timeMs" id="2" type="int64" description="when the member has confirmed the recovery"/>
      <field name="signature" id="3" type="SignatureWords"/>
    </group>
  </sbe:message>

  <!-- Values in the map of the state. -->
  <sbe:message name="ClientEntry" id="15" description="a client">
    <field name="tokenHash" id="1" type="Words"/>
    <field name="last" id="2" type="uint64" description="number of its last command"/>
    <field name="answered" id="3" type="uint64"/>
    <field name="usedMs" id="4" type="uint64" description="log time of its last frame"/>
    <field name="node" id="5" type="uint64" description="first word of the id of its node; 0 if the members do not know it"/>
  </sbe:message>
  <sbe:message name="ResultEntry" id="16" description="result of a command whose client may repeat it. The bytes of the result follow">
    <field name="height" id="1" type="uint64"/>
    <field name="index" id="2" type="uint16"/>
    <field name="leaf" id="3" type="Words" description="hash of the CommandResult"/>
  </sbe:message>

  <sbe:message name="MapCommand" id="17" description="command for an ordered map">
    <field name="condition" id="1" type="MapCondition"/>
    <field name="isDelete" id="2" type="BooleanType"/>
    <data name="key" id="3" type="shortBytes" description="up to 255 bytes"/>
    <data name="value" id="4" type="shortBytes" description="up to 1,024 bytes"/>
    <data name="expected" id="5" type="shortBytes" description="the current value, for IF_VALUE"/>
  </sbe:message>

  <sbe:message name="ProvisionalWrite" id="21" description="a change of an ordered map that was made without a majority. Also a command that merges it">
    <field name="condition" id="1" type="MapCondition" description="PROVISIONAL"/>
    <field name="isDelete" id="2" type="BooleanType"/>
    <field name="wasAbsent" id="3" type="BooleanType" description="whether the key had no value before"/>
    <field name="writer" id="4" type="Words"/>
    <data name="clock" id="5" type="shortBytes" description="VectorClock: the id of each writer with its counter, 40 bytes"/>
    <data name="key" id="6" type="shortBytes" description="up to 152 bytes"/>
    <data name="value" id="7" type="shortBytes" description="up to 1,024 bytes"/>
    <data name="replaced" id="8" type="shortBytes" description="the value before"/>
  </sbe:message>

  <!-- Transactions over several ledgers. -->
  <sbe:message name="TransactionPlan" id="31" description="its BLAKE3 hash identifies the transaction">
    <field name="nonce" id="1" type="Words" description="random"/>
    <group name="parts" id="2" dimensionType="groupSizeEncoding" description="one for each ledger. The first one decides">
      <field name="ledger" id="3" type="Words"/>
      <field name="deadlineMs" id="4" type="int64" description="by the time of this ledger"/>
      <field name="commands" id="5" type="Words" description="BLAKE3 hash of the hashes of its commands"/>
    </group>
  </sbe:message>
  <sbe:message name="TransactionCommand" id="32" description="command for a ledger of a transaction">
    <field name="step" id="1" type="TransactionStep"/>
    <field name="deadlineMs" id="2" type="int64" description="of the part of this ledger"/>
    <field name="plan" id="3" type="Words" description="hash of the plan"/>
    <group name="commands" id="4" dimensionType="groupSizeEncoding" description="for PREPARE and COMMIT: the part of this ledger">
      <data name="command" id="5" type="shortBytes" description="MapCommand"/>
    </group>
    <group name="receipts" id="6" dimensionType="groupSizeEncoding" description="for COMMIT: of each PREPARE, in the order of the plan. For RESOLVE: of the decision">
      <data name="receipt" id="7" type="shortBytes" description="CommitReceipt"/>
    </group>
    <data name="planBytes" id="8" type="shortBytes" description="for PREPARE and COMMIT: TransactionPlan"/>
  </sbe:message>
  <sbe:message name="LedgerIntroduction" id="33" description="command: tells a ledger the members of another one. If its first Epoch has several members, it follows">
    <field name="step" id="1" type="TransactionStep" description="INTRODUCE"/>
    <field name="founder" id="2" type="Words"/>
    <field name="nonce" id="3" type="Words" description="the id of the other ledger is a hash of founder and nonce"/>
    <data name="proof" id="4" type="shortBytes" description="CommitReceipt that has changed its members; empty for the founder alone"/>
  </sbe:message>
  <sbe:message name="TransactionResult" id="34" description="result of these commands">
    <field name="status" id="1" type="TransactionStatus"/>
    <field name="logTimeMs" id="2" type="int64"/>
    <field name="earliestMs" id="3" type="int64" description="no transaction with an earlier deadline has a lock in this ledger, or will get one"/>
    <field name="epoch" id="4" type="uint64" description="for INTRODUCE: since when the other ledger has the members that this one knows"/>
  </sbe:message>
  <sbe:message name="TransactionEntry" id="35" description="value in the map: a transaction">
    <field name="status" id="1" type="TransactionStatus"/>
    <group name="ledgers" id="2" dimensionType="groupSizeEncoding" description="if PREPARED: the one that decides. If COMMITTED: those that may still have locks">
      <field name="ledger" id="3" type="Words"/>
      <field name="deadlineMs" id="4" type="int64"/>
    </group>
  </sbe:message>
  <sbe:message name="LedgerEntry" id="36" description="value in the map: another ledger">
    <field name="height" id="1" type="uint64" description="highest one in an accepted receipt"/>
    <field name="earliestMs" id="2" type="int64" description="highest one in an accepted receipt: see TransactionResult. A recovery can lower it"/>
    <field name="recovery" id="3" type="uint64" description="number of the epoch that began with its last recovery, or 0"/>
    <data name="epoch" id="4" type="shortBytes" description="Epoch: the first one with its current members"/>
  </sbe:message>

  <!-- Without message header. -->
  <sbe:message name="StateProof" id="18" description="proves a state of the ledger, and its members. If the first Epoch has several members, it follows">
    <field name="founder" id="1" type="Words" description="id of the first member"/>
    <field name="nonce" id="2" type="Words" description="the id of the network is a hash of founder and nonce"/>
    <field name="state" id="3" type="StateFields"/>
    <group name="signatures" id="4" dimensionType="groupSizeEncoding" description="of the members that have signed the state">
      <field name="signature" id="5" type="SignatureWords"/>
    </group>
    <group name="changes" id="6" dimensionType="groupSizeEncoding" description="one for each change of the members">
      <data name="proof" id="7" type="shortBytes" description="CommitReceipt or Recovery"/>
    </group>
  </sbe:message>
  <sbe:message name="MapProof" id="19" description="file: proves the value of a key in the map of a ledger">
    <field name="magic" id="1" type="Magic" description="the letters PM"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <group name="frames" id="3" dimensionType="groupSizeEncoding" description="from the root of the state to the key">
      <data name="frame" id="4" type="shortBytes" description="without the zeroes at its end"/>
    </group>
    <data name="state" id="5" type="varBytes" description="StateProof"/>
    <data name="key" id="6" type="shortBytes"/>
  </sbe:message>
  <sbe:message name="LedgerCreation" id="37" description="command for the main ledger: creates a named ledger">
    <field name="kind" id="1" type="uint8" description="64"/>
    <field name="signature" id="2" type="SignatureWords" description="of a member of the main ledger"/>
    <data name="first" id="3" type="shortBytes" description="Epoch with the number 1"/>
    <data name="name" id="4" type="shortBytes" description="ASCII"/>
  </sbe:message>
  <sbe:message name="LedgerDefinition" id="38" description="value in the map of the main ledger: a named ledger">
    <field name="nonce" id="1" type="Words"/>
    <group name="earlier" id="2" dimensionType="groupSizeEncoding" description="the named ledgers that existed before, in their order">
      <field name="ledger" id="3" type="Words"/>
    </group>
    <data name="first" id="4" type="shortBytes" description="Epoch with the number 1"/>
  </sbe:message>
  <sbe:message name="NamedProof" id="39" description="file: proves the value of a key in a named ledger">
    <field name="magic" id="1" type="Magic" description="the letters PN"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <data name="definition" id="3" type="varBytes" description="MapProof of the LedgerDefinition in the main ledger"/>
    <data name="value" id="4" type="varBytes" description="MapProof in the named ledger"/>
  </sbe:message>
</sbe:messageSchema>
