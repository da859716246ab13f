"""Adds up 200 numbers slowly, again and again while a file exists, and then once more: slow-sum.py FILE"""
import os
import sys
import time

from pyspark.sql import SparkSession


def slowly(number):
    time.sleep(0.5)
    return number


spark = SparkSession.builder.appName("slow-sum").getOrCreate()
spark.sparkContext.range(1, numSlices=1).count()  # Waits for the first executor.
print("slow-sum has started", flush=True)
numbers = spark.sparkContext.range(200, numSlices=50).map(slowly)
sums = set()
while os.path.exists(sys.argv[1]):
    sums.add(numbers.sum())
print("the sum is", *{*sums, numbers.sum()})
spark.stop()
