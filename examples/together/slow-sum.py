"""Adds up 200 numbers. Each takes three seconds, so that the job lasts equally long on fast and slow machines."""
import time

from pyspark.sql import SparkSession


def slowly(number):
    time.sleep(3)
    return number


spark = SparkSession.builder.appName("slow-sum").getOrCreate()
spark.sparkContext.range(1, numSlices=1).count()  # Waits for the first executor.
print("slow-sum has started", flush=True)
print("the sum is", spark.sparkContext.range(200, numSlices=200).map(slowly).sum())
spark.stop()
