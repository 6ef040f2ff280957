<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Statements and signatures of nodes, which several protocols contain. -->
<types>
    <composite name="Words" description="a 256-bit hash or key: 32 bytes">
      <type name="word0" primitiveType="uint64"/>
      <type name="word1" primitiveType="uint64"/>
      <type name="word2" primitiveType="uint64"/>
      <type name="word3" primitiveType="uint64"/>
    </composite>
    <composite name="SignatureWords" description="an Ed25519 signature with its key (RFC 8032). The id of the node is the BLAKE3 hash of the key">
      <ref name="publicKey" type="Words"/>
      <ref name="first" type="Words" description="bytes 0..31"/>
      <ref name="second" type="Words" description="bytes 32..63"/>
    </composite>
    <enum name="StatementKind" encodingType="uint8" description="kind of a signed statement">
      <validValue name="MEMBER">1</validValue>
      <validValue name="BROADCAST">2</validValue>
      <validValue name="HOP">3</validValue>
      <validValue name="DELIVERY">4</validValue>
      <validValue name="REMOVAL">5</validValue>
      <validValue name="LEDGER">6</validValue>
      <validValue name="CANDIDATE">7</validValue>
      <validValue name="CLOSE">8</validValue>
      <validValue name="RECOVERY">9</validValue>
      <validValue name="STORAGE">10</validValue>
      <validValue name="NAME">11</validValue>
      <validValue name="VOTE">12</validValue>
      <validValue name="TIMEOUT">13</validValue>
      <validValue name="COMMANDS">14</validValue>
      <validValue name="CREATION">15</validValue>
    </enum>
    <composite name="SignedStatement" description="the bytes that a node signs">
      <type name="prefix" primitiveType="uint8" length="16" description="the letters HOLO-STATEMENT-1"/>
      <ref name="network" type="Words"/>
      <type name="epoch" primitiveType="uint64"/>
      <ref name="kind" type="StatementKind"/>
      <ref name="slot" type="Words"/>
      <ref name="value" type="Words"/>
    </composite>
</types>
