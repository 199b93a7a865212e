"""Moto's server, which takes requests as AWS does, with an ECS cluster of three instances. Prints its address."""

import json
import logging
import sys
import threading

# Only the slow test `programs` installs these two packages.
import boto3  # type: ignore
from moto.server import ThreadedMotoServer  # type: ignore

# Silence the request log, because the caller reads the address from stderr.
logging.getLogger("werkzeug").setLevel(logging.ERROR)
server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
server.start()
host, port = server.get_host_and_port()
access = {
    "endpoint_url": f"http://{host}:{port}",
    "region_name": "eu-west-1",
    "aws_access_key_id": "key",
    "aws_secret_access_key": "secret",
}
ecs = boto3.client("ecs", **access)
ec2 = boto3.client("ec2", **access)
ecs.create_cluster(clusterName="shop")
image = next(image["ImageId"] for image in ec2.describe_images()["Images"] if image.get("Platform") != "windows")
for instance in ec2.run_instances(ImageId=image, MinCount=3, MaxCount=3)["Instances"]:
    document = {"instanceId": instance["InstanceId"], "region": "eu-west-1", "accountId": "123456789012"}
    ecs.register_container_instance(cluster="shop", instanceIdentityDocument=json.dumps(document))
print(f"http://{host}:{port}", file=sys.stderr, flush=True)
threading.Event().wait()
