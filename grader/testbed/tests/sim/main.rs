//! Tests `Sim`, and the replay of every kind of search, through their public interfaces.

mod assertions;
mod assumptions;
mod cost;
mod failures;
mod models;
mod panics;
mod passes;
mod register;
mod reports;
mod scripted;
mod shortest_run;
mod stored_seeds;
