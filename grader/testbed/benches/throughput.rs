//! Measures how many messages the simulator delivers per second on one core, using trivial nodes,
//! and how many states it explores per second.
//!
//! `cargo bench -p testbed`

use std::cell::Cell;
use std::time::Instant;

use testbed::{Boot, Bounds, Cluster, Effects, Network, NodeId, Process, Steps, every_state, ms};

/// Forwards each token to a node that depends on the token's number.
struct Relay {
    tokens: u64,
}

impl Process for Relay {
    type Message = u64;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        for token in 0..self.tokens {
            fx.send(1 + fx.id() % fx.nodes(), token);
        }
    }

    fn on_message(&mut self, _: NodeId, token: u64, fx: &mut Effects<Self>) {
        let to = 1 + (fx.id() + token) % fx.nodes();
        fx.send(
            to,
            token
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1)
                >> 1,
        );
    }
}

/// Sets its timer again at every message, as a Raft follower does.
struct Follower;

impl Process for Follower {
    type Message = ();
    type Timer = &'static str;
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        fx.broadcast(());
    }

    fn on_message(&mut self, from: NodeId, (): (), fx: &mut Effects<Self>) {
        fx.set_timer("election", ms(300));
        fx.send(from, ());
    }
}

/// Two rounds of greetings, for an exploration.
struct Greeter;

impl Process for Greeter {
    type Message = u8;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        fx.broadcast(1);
    }

    fn on_message(&mut self, from: NodeId, left: u8, fx: &mut Effects<Self>) {
        if left > 0 {
            fx.send(from, left - 1);
        }
    }
}

fn deliver<P>(title: &str, nodes: u64, network: Network, make: fn() -> P)
where
    P: Process<Durable = ()> + 'static,
{
    let cluster = Cluster::new(nodes, move |_: Boot<()>| make());
    let best = (1..=5)
        .map(|seed| {
            let delivered = Cell::new(0);
            let begin = Instant::now();
            let run = cluster.replay(seed, |world| {
                world.network(network);
                while world.steps() < 2_000_000 && world.step()? {}
                delivered.set(world.total_traffic().delivered);
                Ok(())
            });
            let took = begin.elapsed().as_secs_f64();
            run.unwrap_or_else(|failure| panic!("{failure}"));
            delivered.get() as f64 / took
        })
        .fold(0.0, f64::max);
    println!("{title:<52} {:>8.2} million messages a second", best / 1e6);
}

fn main() {
    let stormy = Network::new()
        .duplication(0.0205)
        .loss(0.02)
        .stragglers(0.01, ms(50));
    deliver("relay, 5 nodes", 5, Network::new(), || Relay { tokens: 4 });
    deliver(
        "relay, 5 nodes, loss, copies and stragglers",
        5,
        stormy,
        || Relay { tokens: 100 },
    );
    deliver("relay, 1,000 nodes", 1_000, Network::new(), || Relay {
        tokens: 4,
    });
    deliver(
        "follower, 5 nodes, a timer set at every message",
        5,
        Network::new(),
        || Follower,
    );

    let begin = Instant::now();
    let coverage = Cluster::new(3, |_: Boot<()>| Greeter).exhaust(&Bounds::new(), |_| Ok(()));
    let rate = coverage.steps as f64 / begin.elapsed().as_secs_f64();
    println!(
        "{:<52} {:>8.2} million steps a second ({} schedules, {} pruned)",
        "exhaustive, 3 nodes",
        rate / 1e6,
        coverage.schedules,
        coverage.pruned,
    );
    towers();
}

/// The towers of Hanoi with 13 discs, of which each has 2 bits for its place: 3^13 states.
fn towers() {
    let begin = Instant::now();
    let covered = every_state(0, 2_000_000, |&towers: &u32, steps: &mut Steps<u32>| {
        let top = |place| (0..13).find(|disc| towers >> (2 * disc) & 3 == place);
        for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
            if let Some(disc) = top(from).filter(|disc| top(to).is_none_or(|other| *disc < other)) {
                let moved = towers & !(3 << (2 * disc)) | to << (2 * disc);
                steps.add(moved, || format!("disc {disc} to {to}"));
            }
        }
        Ok(())
    });
    let took = begin.elapsed().as_secs_f64();
    assert_eq!(covered.states, 3_usize.pow(13));
    println!(
        "{:<52} {:>8.2} million states a second ({covered}){}",
        "towers of Hanoi, 13 discs",
        covered.states as f64 / took / 1e6,
        peak().map_or(String::new(), |peak| format!(", {peak} in memory")),
    );
}

/// Returns this process's peak memory use, if the system reports it.
fn peak() -> Option<String> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    line.map(|size| size.trim().to_owned())
}
