<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that embeds only a Site. It gets neither Chronicle nor JNR. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.venation</groupId>
  <artifactId>embedding-site</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.venation</groupId>
        <artifactId>bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>transport-aeron-replication</artifactId>
    </dependency>
  </dependencies>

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
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <!-- the application gets these jars and no others -->
                  <excludes>
                    <exclude>*</exclude>
                  </excludes>
                  <includes>
                    <include>io.venation:native</include>
                    <include>io.venation:hashing</include>
                    <include>io.venation:dataplane-core</include>
                    <include>io.venation:dataplane-store</include>
                    <include>io.venation:tuning</include>
                    <include>io.venation:transport-aeron-streams</include>
                    <include>io.venation:transport-aeron-replication</include>
                    <include>org.agrona:agrona</include>
                    <include>io.aeron:aeron-annotations</include>
                    <include>io.aeron:aeron-client</include>
                    <include>io.aeron:aeron-driver</include>
                    <include>org.bouncycastle:bcprov-jdk18on</include>
                    <include>org.slf4j:slf4j-api</include>
                    <include>commons-io:commons-io</include>
                    <include>io.prometheus:prometheus-metrics-model</include>
                    <include>io.prometheus:prometheus-metrics-config</include>
                    <include>tools.jackson.jr:jackson-jr-objects</include>
                    <include>tools.jackson.core:jackson-core</include>
                    <include>com.github.luben:zstd-jni</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
