//! Tests `Sim` through its public interface.

mod assumptions;
mod cost;
mod failures;
mod models;
mod panics;
mod passes;
mod register;
mod reports;
mod scripted;
mod stored_seeds;
