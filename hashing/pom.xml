<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.venation</groupId>
    <artifactId>venation</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>hashing</artifactId>
  <description>BLAKE3, SHA-3 and R96 over whole frames: scalar, Vector API and native</description>

  <properties>
    <!-- with the default thresholds of the compiler, because the tests of the Vector API need optimized code early -->
    <test.options>-Xcheck:jni</test.options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.venation</groupId>
      <artifactId>native</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>commons-codec</groupId>
      <artifactId>commons-codec</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <venation.native.mode>${native}</venation.native.mode>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>slow</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <!-- The default execution tests the preferred vector width of the CPU. These two test narrower vectors. -->
              <execution>
                <id>vectors-of-256-bits</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>**/VectorFrameKernelsTest.java</include>
                    <include>**/VectorBlake3Test.java</include>
                  </includes>
                  <argLine>${test.flags} -Xcheck:jni -ea -XX:MaxVectorSize=32</argLine>
                  <systemPropertyVariables>
                    <venation.vector.bits.max>256</venation.vector.bits.max>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>vectors-of-128-bits</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>**/VectorFrameKernelsTest.java</include>
                    <include>**/VectorBlake3Test.java</include>
                  </includes>
                  <argLine>${test.flags} -Xcheck:jni -ea -XX:MaxVectorSize=16</argLine>
                  <systemPropertyVariables>
                    <venation.vector.bits.max>128</venation.vector.bits.max>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
