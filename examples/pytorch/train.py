"""Fits a sine wave on all ranks, and resumes from model/checkpoint.pt: torchrun train.py [STEPS]"""
import signal
import sys
import time
from pathlib import Path

import torch
from torch import distributed, nn

STEPS = int(sys.argv[1]) if len(sys.argv) > 1 else 600
CHECKPOINT = Path("model/checkpoint.pt")

distributed.init_process_group("gloo")
rank, size = distributed.get_rank(), distributed.get_world_size()
torch.manual_seed(0)
model = nn.parallel.DistributedDataParallel(nn.Sequential(nn.Linear(1, 32), nn.Tanh(), nn.Linear(32, 1)))
optimizer = torch.optim.Adam(model.parameters(), lr=0.02)

# Only rank 0 has the file.
saved = [torch.load(CHECKPOINT) if rank == 0 and CHECKPOINT.exists() else None]
distributed.broadcast_object_list(saved)
step = 0
if saved[0]:
    model.module.load_state_dict(saved[0]["model"])
    optimizer.load_state_dict(saved[0]["optimizer"])
    step = saved[0]["step"]


def loss_at(x):
    return nn.functional.mse_loss(model(x), torch.sin(x))


signals = []
signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
print(f"starting at step {step} on {size} ranks", flush=True)
try:
    while step < STEPS:
        torch.manual_seed(step * size + rank)
        optimizer.zero_grad()
        loss_at(torch.rand(64, 1) * 6 - 3).backward()
        optimizer.step()
        step += 1
        time.sleep(0.1)  # Stands for the time that a real model takes.
        # All ranks stop after the same step, whichever of them has got the signal.
        stop = torch.tensor(len(signals))
        distributed.all_reduce(stop)
        if stop:
            sys.exit(f"stopped at step {step}")
finally:
    if rank == 0:
        CHECKPOINT.parent.mkdir(exist_ok=True)
        torch.save({"model": model.module.state_dict(), "optimizer": optimizer.state_dict(), "step": step}, "model/partial.pt")
        Path("model/partial.pt").replace(CHECKPOINT)
with torch.no_grad():
    print(f"finished {step} steps with loss {loss_at(torch.linspace(-3, 3, 100)[:, None]):.3f}")
