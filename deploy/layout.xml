<!-- Assembles the runnable layout in target/. The pom calls this after it has built the jar. -->
<project default="layout">
  <property name="out" value="${project.build.directory}"/>
  <!-- Zip files store local time. Only in this format does Ant take a time as local too, so that
       the jars don't depend on the time zone. -->
  <property name="time" value="01/01/2026 12:00 PM"/>
  <presetdef name="fixed-jar"><jar modificationtime="${time}"/></presetdef>

  <target name="layout" depends="node, debian, tests">
    <parallel>
      <antcall inheritRefs="true"><target name="class-archive"/><target name="servers"/></antcall>
      <antcall inheritRefs="true">
        <target name="tools"/><target name="artifacts"/><target name="milena-test"/><target name="milena-streams"/>
      </antcall>
    </parallel>
  </target>

  <!-- Runs a second Maven with this one's settings, on a pom whose jars must never meet ours. -->
  <macrodef name="resolve">
    <attribute name="pom"/>
    <element name="arguments" implicit="true"/>
    <sequential>
      <condition property="settings" value="--settings=${maven.settings}" else="--batch-mode">
        <available file="${maven.settings}"/>
      </condition>
      <condition property="global" value="--global-settings=${maven.global.settings}" else="--batch-mode">
        <available file="${maven.global.settings}"/>
      </condition>
      <condition property="offline" value="--offline" else="--batch-mode">
        <istrue value="${maven.offline}"/>
      </condition>
      <condition property="mvn" value="mvn.cmd" else="mvn"><os family="windows"/></condition>
      <exec executable="${maven.home}/bin/${mvn}" dir="@{pom}" failonerror="true">
        <env key="JAVA_HOME" value="${java.home}"/>
        <arg line="--batch-mode --quiet ${offline} -DincludeScope=runtime -Dlog4j.version=${log4j.version}"/>
        <arg value="${settings}"/>
        <arg value="${global}"/>
        <arg value="-Dmaven.repo.local=${settings.localRepository}"/>
        <arguments/>
      </exec>
    </sequential>
  </macrodef>

  <!-- milena.jar runs, with lib/ beside it. The jar that other projects depend on has no Class-Path,
       since compilers and servers would warn of it. -->
  <target name="node">
    <restrict id="libraries">
      <path refid="maven.runtime.classpath"/>
      <name name="*.jar"/>
    </restrict>
    <sync todir="${out}/lib">
      <mappedresources>
        <resources refid="libraries"/>
        <flattenmapper/>
      </mappedresources>
      <preserveintarget includes="tools/** connect/** *.classpath *.classlist"/>
    </sync>
    <pathconvert property="class.path" refid="libraries" pathsep=" ">
      <regexpmapper from="([^/]*)$" to="lib/\1" handledirsep="true"/>
    </pathconvert>
    <delete file="${out}/milena.jar"/>
    <fixed-jar destfile="${out}/milena.jar" filesetmanifest="merge">
      <zipfileset src="${out}/artifacts/milena.jar"/>
      <manifest>
        <attribute name="Main-Class" value="milena.cli.Launch"/>
        <attribute name="Class-Path" value="${class.path}"/>
      </manifest>
    </fixed-jar>
  </target>

  <!-- Lists the classes that a cluster loads, and makes this checkout's class-data archive. Without
       them a node is only slower, so a build without loopback ports or bash still succeeds. -->
  <target name="class-archive">
    <delete dir="${out}/class-list"/>
    <delete><fileset dir="${out}" includes="milena-*.jsa"/></delete>
    <mkdir dir="${out}/class-list"/>
    <exec executable="${java.home}/bin/java" dir=".." timeout="120000" output="${out}/class-list/log"
          failifexecutionfails="false" failonerror="false">
      <arg line="-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <arg value="-Dslf4j.provider=milena.node.LogbackProvider"/>
      <arg value="-Djava.io.tmpdir=${out}/class-list"/>
      <arg value="-XX:DumpLoadedClassList=${out}/class-list/all"/>
      <arg value="--class-path=${out}/milena.jar"/>
      <arg file="NodeClasses.java"/>
    </exec>
    <copy file="${out}/class-list/all" tofile="${out}/lib/node.classlist" failonerror="false">
      <filterchain>
        <linecontainsregexp negate="true">
          <regexp pattern="com/sun/(tools|source)/|milena/testkit/|kafka/clients/(consumer|producer)/internals/"/>
        </linecontainsregexp>
      </filterchain>
    </copy>
    <exec executable="bash" dir=".." timeout="120000" output="${out}/class-list/log" append="true"
          failifexecutionfails="false" failonerror="false">
      <env key="JAVA_HOME" value="${java.home}"/>
      <env key="MILENA_OPTS" value="-XX:+UseG1GC"/>
      <arg line="bin/milena class-archive"/>
    </exec>
  </target>

  <!-- Packs the sources of the classes in a directory, and the Javadoc of their public API. -->
  <macrodef name="document">
    <attribute name="name"/>
    <attribute name="classes"/>
    <sequential>
      <selector id="compiled"><present targetdir="@{classes}/milena"><globmapper from="*.java" to="*.class"/></present></selector>
      <fixed-jar destfile="${out}/artifacts/@{name}-sources.jar">
        <zipfileset dir="../src/main/java/milena" prefix="milena"><selector refid="compiled"/></zipfileset>
        <fileset dir="../src/main/resources"><present targetdir="@{classes}"/></fileset>
      </fixed-jar>
      <javadoc destdir="${out}/apidocs/@{name}" classpathref="maven.compile.classpath" encoding="UTF-8" locale="en" failonerror="true"
               additionalparam="-quiet -notimestamp -Xdoclint:all,-missing -J-Duser.language=en -J-XX:TieredStopAtLevel=1">
        <fileset dir="../src/main/java/milena" includesfile="public-api.txt"><selector refid="compiled"/></fileset>
      </javadoc>
      <fixed-jar destfile="${out}/artifacts/@{name}-javadoc.jar" basedir="${out}/apidocs/@{name}"/>
    </sequential>
  </macrodef>

  <!-- Makes an artifact of the selected files of milena, and whatever else its directory has. -->
  <macrodef name="extract">
    <attribute name="name"/>
    <attribute name="module"/>
    <element name="selection" implicit="true"/>
    <sequential>
      <copy todir="${out}/@{name}">
        <fileset dir="${out}/classes" includes="META-INF/LICENSE META-INF/NOTICE"><selection/></fileset>
      </copy>
      <fixed-jar destfile="${out}/artifacts/@{name}.jar" basedir="${out}/@{name}">
        <manifest>
          <attribute name="Automatic-Module-Name" value="@{module}"/>
          <attribute name="Implementation-Version" value="${project.version}"/>
        </manifest>
      </fixed-jar>
      <document name="@{name}" classes="${out}/@{name}"/>
    </sequential>
  </macrodef>

  <target name="artifacts">
    <delete><fileset dir="${out}" includes="artifacts/milena-* milena-test/** milena-streams/** apidocs/**"/></delete>
    <copy todir="${out}/artifacts"><fileset dir="." includes="*.pom"/><filterchain><expandproperties/></filterchain></copy>
    <document name="milena" classes="${out}/classes"/>
    <attachartifact file="${out}/artifacts/milena-sources.jar" type="jar" classifier="sources"/>
    <attachartifact file="${out}/artifacts/milena-javadoc.jar" type="jar" classifier="javadoc"/>
  </target>

  <!-- The test kit for nodes in another process: those of our classes that a test touches, and the
       node with its libraries as a bundle. KitArtifactIT checks that they need nothing else. -->
  <target name="milena-test">
    <property name="bundle" value="${out}/milena-test/milena/testkit/process/bundle.zip"/>
    <zip destfile="${bundle}" compress="false" modificationtime="${time}">
      <fileset dir="${out}" includes="milena.jar lib/*.jar"/>
    </zip>
    <checksum file="${bundle}" algorithm="SHA-256" fileext=".sha"/>
    <extract name="milena-test" module="milena.test">
      <patternset includes="milena/testkit/** META-INF/spring.factories" excludes="milena/testkit/inside/**"/>
      <patternset includes="milena/node/MilenaNode* milena/node/NodeHandle.class milena/node/NodeExecutors.class"/>
      <patternset includes="milena/node/CannotStart.class milena/common/StartFailure.class milena/streams/Brokers.class"/>
    </extract>
  </target>

  <!-- The streams over the Kafka port, without the broker. StreamsArtifactIT checks what they need. -->
  <target name="milena-streams">
    <exec executable="${java.home}/bin/java" failonerror="true">
      <arg line="-XX:TieredStopAtLevel=1 StreamsClasses.java"/>
      <arg file="${out}/artifacts/milena.jar"/>
      <arg file="${out}/milena-streams.txt"/>
    </exec>
    <extract name="milena-streams" module="milena.streams">
      <patternset includes="reference.conf" includesfile="${out}/milena-streams.txt"/>
    </extract>
  </target>

  <!-- Kafka's tools and Connect, for bin/. The stamp tells bin/milena that they are complete. -->
  <target name="tools">
    <delete><fileset dir="${out}" includes="tools.stamp lib/tools/* lib/connect/* libs/connect-file-* kafka-tools/*"/></delete>
    <resolve pom="libraries">
      <arg line="-Dkafka.version=${kafka.version} -Dconnect.version=${connect.version} -Dslf4j.version=${slf4j.version}"/>
      <arg line="-Dshared.libraries=${shared.libraries}"/>
      <arg value="-Dout=${out}"/>
    </resolve>
    <touch file="${out}/tools.stamp"/>
  </target>

  <!-- The Debian package adds these files to the archive. -->
  <target name="debian">
    <mkdir dir="${out}/debian/etc/milena"/>
    <copy file="systemd/milena.service" todir="${out}/debian/usr/lib/systemd/system"/>
    <copy file="systemd/sysusers.conf" tofile="${out}/debian/usr/lib/sysusers.d/milena.conf"/>
  </target>

  <!-- Tests load third-party plugins. -->
  <target name="tests">
    <copy todir="${out}/test-plugins" flatten="true">
      <file file="${io.strimzi:kafka-quotas-plugin:jar}"/>
      <file file="${io.prometheus.jmx:jmx_prometheus_javaagent:jar}"/>
    </copy>
  </target>

  <!-- Some slow tests run S3Proxy or an old Kafka. -->
  <target name="servers" unless="${fastOnly}">
    <delete dir="${out}/s3proxy"/>
    <resolve pom="../src/test/s3proxy"><arg value="-DoutputDirectory=${out}/s3proxy"/></resolve>
    <delete dir="${out}/kafka-2.4"/>
    <resolve pom="../src/test/kafka-2.4"><arg value="-DoutputDirectory=${out}/kafka-2.4"/></resolve>
  </target>
</project>
