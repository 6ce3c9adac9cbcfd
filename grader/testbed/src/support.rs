//! Assertions and other small tools for hidden tests. None of them needs the simulator.

pub(crate) mod check;
pub(crate) mod failing_step;
pub mod forge;
pub(crate) mod output_of;
pub(crate) mod race;
pub(crate) mod size;
pub(crate) mod wait;
