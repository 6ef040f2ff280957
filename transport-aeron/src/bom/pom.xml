<?xml version="1.0" encoding="UTF-8"?>
<!-- The versions of our modules, Aeron, Agrona and Chronicle. Applications import this list, and so does our build.
     It has no parent, because a list inherits everything that its parent manages. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.venation</groupId>
  <artifactId>bom</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Venation BOM</name>
  <description>Versions of the Venation modules</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <!-- the driver and the ledger use private fields of this version -->
    <aeron.version>1.51.0</aeron.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>native</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>hashing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>dataplane</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>tuning</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>dataplane-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>dataplane-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>dataplane-protocols</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-streams</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-kafka</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>transport-aeron-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- off-heap buffers, ring buffers, agents and idle strategies -->
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>2.7.2</version>
      </dependency>
      <!-- the transport -->
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-annotations</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-client</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-driver</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <!-- order the commands of the ledger, elect its leader and keep its log -->
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-archive</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-cluster</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <!-- Only applications use these. aeron-all bundles an unrelocated Agrona. -->
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-agent</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-all</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-samples</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <!-- the store's journal: a growing file in mapped memory. An application that opens a store adds this library. -->
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-bytes</artifactId>
        <version>2026.5</version>
      </dependency>
      <!-- Chronicle's parts ask for three versions of this. The analytics report to their makers. -->
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-core</artifactId>
        <version>2026.7</version>
        <exclusions>
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-analytics</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- uses JNA only on Windows -->
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>posix</artifactId>
        <version>2026.3</version>
        <exclusions>
          <exclusion>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Chronicle calls C by these. The name of their native module depends on the version. -->
      <dependency>
        <groupId>com.github.jnr</groupId>
        <artifactId>jnr-ffi</artifactId>
        <version>2.3.7</version>
      </dependency>
      <dependency>
        <groupId>com.github.jnr</groupId>
        <artifactId>jnr-constants</artifactId>
        <version>0.11.4</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- nothing to format here, but `mvn spotless:apply` fails in a project that does not know the plugin -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
