//! The simulation as a whole: its verbs, and planted bugs that it has to find and shrink.

mod campaign;
mod chaos;
mod election;
mod exhaust;
mod explore;
mod faults;
mod first_election;
mod kinds;
mod limits;
mod picture;
mod repeat;
mod replay;
mod script;
mod shrink;
mod states;
mod strategy;
mod toys;
