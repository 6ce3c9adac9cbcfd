// Former names, which the grader adds to this module for older overlays.

use crate::HeartbeatRequest;
