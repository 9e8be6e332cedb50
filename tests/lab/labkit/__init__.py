"""labkit: a real Pacemaker cluster of namespaces on one machine, as a library."""
from .application import Application, Log, read_log
from .flavours import FLAVOURS
from .lab import PLAIN, Lab
from .resources import ADDRESSES, AgentSpec, STATEFUL, systole
from .shell import LabError, PATIENCE, Result

__all__ = ["ADDRESSES", "AgentSpec", "Application", "FLAVOURS", "Lab", "LabError", "Log", "PATIENCE", "PLAIN", "Result", "STATEFUL", "read_log", "systole"]
