//! Tests of the whole simulator, including planted bugs that it must find and shrink.

mod campaign;
mod election;
mod exhaust;
mod explore;
mod faults;
mod first_election;
mod kinds;
mod limits;
mod picture;
mod planned;
mod repeat;
mod replay;
mod script;
mod shrink;
mod states;
mod strategy;
mod toys;
