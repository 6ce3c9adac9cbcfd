//! Tests `Sim` through its public interface.

mod failures;
mod panics;
mod passes;
mod register;
mod scripted;
mod stored_seeds;
