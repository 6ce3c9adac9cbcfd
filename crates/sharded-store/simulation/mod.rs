//! The simulated store in which your design is graded. `cargo xtask replay sharded-store` runs it
//! on your code.
//!
//! A [`plan::Plan`] lists the requests and the faults of one run. A [`run::Run`] carries it out on
//! the nodes of [`node`], and has the answers checked. [`random`] draws a plan from a seed, and
//! [`sweep`] makes many plans from one. [`outage`] draws the plans that [`availability`] checks.
//! [`search`] runs plans until one fails, and reports that run after testbed has shrunk it.

pub(crate) mod anomaly;
pub(crate) mod availability;
pub(crate) mod checker;
pub(crate) mod costs;
pub(crate) mod drawn;
pub(crate) mod evidence;
pub(crate) mod history;
pub(crate) mod layout;
pub(crate) mod network;
pub(crate) mod node;
pub(crate) mod outage;
pub(crate) mod owners;
pub(crate) mod plan;
pub(crate) mod random;
pub(crate) mod report;
pub(crate) mod run;
pub(crate) mod scenarios;
pub(crate) mod search;
pub(crate) mod serial_order;
pub(crate) mod stall;
pub(crate) mod sweep;
pub(crate) mod violation;
mod wire;
pub(crate) mod workload;
