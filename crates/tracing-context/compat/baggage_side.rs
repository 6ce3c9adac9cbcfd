// Former names, which the grader adds to this module for older overlays.

pub use self::Service as Luggage;
