//! Runs a cluster in rounds: first under faults, and then until its nodes agree.

use std::time::Duration;

use testbed::campaign::{Fault, FaultLimits, Injector};
use testbed::{Check, Network, Process, World, ms};

/// Without a fault, a message and its answer arrive within one round.
pub const ROUND: Duration = ms(1);

/// Plays the first `faulty_rounds` under faults, and then up to `deadline`, until `check` passes.
/// `play` gets the number of the round, and has to let its time pass.
pub fn run<P: Process>(
    world: &mut World<P>,
    faults: &Injector,
    faulty_rounds: u32,
    deadline: u32,
    mut play: impl FnMut(&mut World<P>, u32) -> Check,
    check: impl Fn(&World<P>) -> Result<(), String>,
) -> Check {
    world.network(Network::new().delay(ROUND / 100, ROUND / 4));
    // One node always stays up.
    let limits = FaultLimits::lasting_up_to(ROUND * faulty_rounds)
        .only_if(|world, _, fault| fault != Fault::Crash || world.nodes().count() > 1);
    world.inject(faults, limits);
    for round in 1..=faulty_rounds {
        play(world, round)?;
    }

    // The nodes that are down now have stopped for good, although `calm` restarts them.
    let down: Vec<_> = world.ids().filter(|&id| !world.is_up(id)).collect();
    world.calm()?;
    for id in down {
        world.crash(id);
    }

    for round in faulty_rounds + 1..=deadline {
        play(world, round)?;
        if check(world).is_ok() {
            break;
        }
    }
    Ok(check(world)?)
}
