<!-- Assembles the runnable layout in target/. The pom calls this after it has built the jar. -->
<project default="layout">
  <property name="out" value="${project.build.directory}"/>

  <target name="layout" depends="node, milena-test, milena-streams, tools, debian, tests, s3proxy"/>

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
      <preserveintarget includes="tools/** connect/**"/>
    </sync>
    <pathconvert property="class.path" refid="libraries" pathsep=" ">
      <regexpmapper from="([^/]*)$" to="lib/\1" handledirsep="true"/>
    </pathconvert>
    <delete file="${out}/milena.jar"/>
    <jar destfile="${out}/milena.jar" filesetmanifest="merge"
         modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="${out}/artifacts/milena.jar"/>
      <manifest>
        <attribute name="Main-Class" value="milena.cli.Launch"/>
        <attribute name="Class-Path" value="${class.path}"/>
      </manifest>
    </jar>
  </target>

  <!-- The test kit for nodes in another process: those of our classes that a test touches, and the
       node with its libraries as a bundle. KitArtifactIT checks that they need nothing else. -->
  <target name="milena-test">
    <property name="packed" value="${out}/milena-test/milena/testkit/process/bundle.zip"/>
    <delete dir="${out}/milena-test"/>
    <zip destfile="${packed}" compress="false" modificationtime="${project.build.outputTimestamp}">
      <file file="${out}/milena.jar"/>
      <mappedresources>
        <resources refid="libraries"/>
        <regexpmapper from="([^/]*)$" to="lib/\1" handledirsep="true"/>
      </mappedresources>
    </zip>
    <checksum file="${packed}" algorithm="SHA-256" fileext=".sha"/>
    <delete file="${out}/artifacts/milena-test.jar"/>
    <jar destfile="${out}/artifacts/milena-test.jar" compress="false" basedir="${out}/milena-test"
         modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="${out}/artifacts/milena.jar" excludes="milena/testkit/inside/**">
        <include name="milena/testkit/**"/>
        <include name="milena/node/MilenaNode*"/>
        <include name="milena/node/NodeHandle.class"/>
        <include name="milena/node/NodeExecutors.class"/>
        <include name="milena/node/CannotStart.class"/>
        <include name="milena/common/StartFailure.class"/>
        <include name="milena/streams/Brokers.class"/>
        <include name="META-INF/spring.factories"/>
        <include name="META-INF/LICENSE"/>
        <include name="META-INF/NOTICE"/>
      </zipfileset>
    </jar>
    <copy file="milena-test.pom" todir="${out}/artifacts" overwrite="true">
      <filterchain><expandproperties/></filterchain>
    </copy>
  </target>

  <!-- The streams over the Kafka port, without the broker. StreamsArtifactIT checks what they need. -->
  <target name="milena-streams">
    <exec executable="${java.home}/bin/java" failonerror="true">
      <arg value="-XX:TieredStopAtLevel=1"/>
      <arg file="StreamsClasses.java"/>
      <arg file="${out}/artifacts/milena.jar"/>
      <arg file="${out}/milena-streams.txt"/>
    </exec>
    <delete file="${out}/artifacts/milena-streams.jar"/>
    <jar destfile="${out}/artifacts/milena-streams.jar" filesetmanifest="merge"
         modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="${out}/artifacts/milena.jar" includesfile="${out}/milena-streams.txt"
                  includes="reference.conf META-INF/MANIFEST.MF META-INF/LICENSE META-INF/NOTICE"/>
    </jar>
    <copy file="milena-streams.pom" todir="${out}/artifacts" overwrite="true">
      <filterchain><expandproperties/></filterchain>
    </copy>
  </target>

  <!-- All artifacts are published with the sources and the public API's Javadoc. -->
  <target name="for-ides">
    <jar destfile="${out}/artifacts/milena-sources.jar" modificationtime="${project.build.outputTimestamp}">
      <fileset dir="../src/main/java"/>
      <fileset dir="../src/main/resources"/>
    </jar>
    <attachartifact file="${out}/artifacts/milena-sources.jar" type="jar" classifier="sources"/>
    <delete dir="${out}/apidocs"/>
    <javadoc destdir="${out}/apidocs" classpathref="maven.compile.classpath" encoding="UTF-8"
             additionalparam="-quiet -notimestamp -Xdoclint:all,-missing" failonerror="true">
      <fileset dir="../src/main/java/milena" includesfile="public-api.txt"/>
    </javadoc>
    <jar destfile="${out}/artifacts/milena-javadoc.jar" basedir="${out}/apidocs"
         modificationtime="${project.build.outputTimestamp}"/>
    <attachartifact file="${out}/artifacts/milena-javadoc.jar" type="jar" classifier="javadoc"/>
  </target>

  <!-- Kafka's tools, for bin/. They share the libraries that Milena has, too. Connect has its own jars
       of Kafka, which the pom puts into lib/connect, and finds the rest here. -->
  <target name="tools">
    <sync todir="${out}/lib/tools">
      <mappedresources>
        <restrict>
          <path refid="maven.plugin.classpath"/>
          <not>
            <name regex="(^|/)(ant|ant-launcher|maven-antrun-plugin|HdrHistogram|jackson-(annotations|core|databind|datatype-jdk8)|jose4j|kafka-clients|kafka-group-coordinator-api|kafka-storage-api|lz4-java|pcollections|re2j|scala-(library|reflect)|slf4j-api|snappy-java|zstd-jni)-\d[^/]*$"/>
          </not>
        </restrict>
        <flattenmapper/>
      </mappedresources>
    </sync>
  </target>

  <!-- The Debian package adds these files to the archive. -->
  <target name="debian">
    <mkdir dir="${out}/debian/etc/milena"/>
    <copy file="systemd/milena.service" todir="${out}/debian/usr/lib/systemd/system"/>
    <copy file="systemd/sysusers.conf" tofile="${out}/debian/usr/lib/sysusers.d/milena.conf"/>
  </target>

  <!-- Tests run Apache Kafka's broker and tools with their own libraries, and load third-party plugins. -->
  <target name="tests" unless="${skipTests}">
    <sync todir="${out}/kafka-tools">
      <mappedresources>
        <resources>
          <restrict>
            <path refid="maven.plugin.classpath"/>
            <not><name regex="(^|/)(slf4j-api|slf4j-simple)-\d[^/]*$"/></not>
          </restrict>
          <file file="${org.slf4j:slf4j-api:jar}"/>
        </resources>
        <flattenmapper/>
      </mappedresources>
    </sync>
    <copy todir="${out}/test-plugins" flatten="true">
      <file file="${io.strimzi:kafka-quotas-plugin:jar}"/>
      <file file="${io.prometheus.jmx:jmx_prometheus_javaagent:jar}"/>
    </copy>
  </target>

  <!-- Some slow tests run S3Proxy. A second Maven resolves its libraries separately from ours. -->
  <condition property="skipS3Proxy">
    <or><istrue value="${skipTests}"/><istrue value="${fastOnly}"/></or>
  </condition>
  <target name="s3proxy" unless="skipS3Proxy">
    <condition property="settings" value="--settings=${maven.settings}" else="--batch-mode">
      <available file="${maven.settings}"/>
    </condition>
    <condition property="offline" value="--offline" else="--batch-mode">
      <istrue value="${maven.offline}"/>
    </condition>
    <delete dir="${out}/s3proxy"/>
    <exec executable="${maven.home}/bin/mvn" dir="../src/test/s3proxy" failonerror="true">
      <arg line="--batch-mode --quiet ${offline} -DincludeScope=runtime"/>
      <arg value="${settings}"/>
      <arg value="-Dmaven.repo.local=${settings.localRepository}"/>
      <arg value="-DoutputDirectory=${out}/s3proxy"/>
    </exec>
  </target>
</project>
