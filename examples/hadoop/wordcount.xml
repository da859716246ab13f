<?xml version="1.0"?>
<!-- A word count job built from Hadoop's own classes. "hadoop run" submits it to YARN. -->
<configuration>
  <property><name>mapreduce.job.name</name><value>word count</value></property>
  <property><name>mapreduce.input.fileinputformat.inputdir</name><value>/input</value></property>
  <property><name>mapreduce.input.fileinputformat.input.dir.recursive</name><value>true</value></property>
  <!-- Combine small files, so that a map task gets 100 KB of input rather than a single file. -->
  <property>
    <name>mapreduce.job.inputformat.class</name>
    <value>org.apache.hadoop.mapreduce.lib.input.CombineTextInputFormat</value>
  </property>
  <property><name>mapreduce.input.fileinputformat.split.maxsize</name><value>100000</value></property>
  <property><name>mapreduce.output.fileoutputformat.outputdir</name><value>/words</value></property>
  <property><name>mapreduce.job.map.class</name><value>org.apache.hadoop.mapreduce.lib.map.TokenCounterMapper</value></property>
  <property><name>mapreduce.job.combine.class</name><value>org.apache.hadoop.mapreduce.lib.reduce.IntSumReducer</value></property>
  <property><name>mapreduce.job.reduce.class</name><value>org.apache.hadoop.mapreduce.lib.reduce.IntSumReducer</value></property>
  <property><name>mapreduce.job.output.key.class</name><value>org.apache.hadoop.io.Text</value></property>
  <property><name>mapreduce.job.output.value.class</name><value>org.apache.hadoop.io.IntWritable</value></property>
</configuration>
