# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""gRPC's health service on Debian's grpcio: `/usr/bin/python3 grpc_server.py FOLDER`, which has key.pem and cert.pem.

Debian has no module made from health.proto. Its two messages are encoded like StringValue and Int32Value.
"""

import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from google.protobuf.wrappers_pb2 import Int32Value, StringValue

STATUSES = {"": 1, "shop": 1, "x" * 200: 1, "private": 1, "closed": 2, "starting": 0}


def check(request, context):
    if request.value == "hangs":
        ended = threading.Event()
        context.add_callback(ended.set)
        ended.wait(60)
    if request.value == "private" and dict(context.invocation_metadata()).get("authorization") != "Bearer right":
        context.abort(grpc.StatusCode.UNAUTHENTICATED, f"not {context.invocation_metadata()}")
    if request.value not in STATUSES:
        context.abort(grpc.StatusCode.NOT_FOUND, "unknown service")
    return Int32Value(value=STATUSES[request.value])


if __name__ == "__main__":
    method = grpc.unary_unary_rpc_method_handler(check, StringValue.FromString, Int32Value.SerializeToString)
    health = grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": method})
    server, without_health = grpc.server(ThreadPoolExecutor(16), [health]), grpc.server(ThreadPoolExecutor(1))
    pair = tuple(Path(sys.argv[1], name).read_bytes() for name in ("key.pem", "cert.pem"))
    server.add_insecure_port("[::]:50051")
    server.add_secure_port("[::]:50443", grpc.ssl_server_credentials([pair]))
    server.start()
    without_health.add_insecure_port("[::]:50052")
    without_health.start()
    server.wait_for_termination()
