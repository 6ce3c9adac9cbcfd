// Former names, which the grader adds to this module for older overlays.

use self::{map_replica as map, register_replica as register};
