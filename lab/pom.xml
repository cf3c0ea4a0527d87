<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.davit</groupId>
    <artifactId>davit</artifactId>
    <version>0.1.1-SNAPSHOT</version>
  </parent>
  <artifactId>davit-lab</artifactId>
  <name>Davit lab</name>
  <description>Hosts on one machine and the end-to-end tests that run on them.</description>

  <dependencies>
    <dependency>
      <groupId>io.davit</groupId>
      <artifactId>davit-common</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.davit</groupId>
      <artifactId>davit-common</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <properties>
    <skipITs>true</skipITs>
    <!-- JUnit tag expression; ./verify long takes all. -->
    <lab.tags>!long</lab.tags>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${davit.jvm.args}</argLine>
          <groups>${lab.tags}</groups>
          <systemPropertyVariables>
            <davit.home>${maven.multiModuleProjectDirectory}</davit.home>
          </systemPropertyVariables>
          <trimStackTrace>false</trimStackTrace>
          <runOrder>alphabetical</runOrder>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
