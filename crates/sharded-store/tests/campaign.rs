//! The reference under the faults of the handout, and the costs that a grade shows for it.

#[allow(dead_code, reason = "the hidden tests use more of the simulation")]
#[path = "../simulation/mod.rs"]
mod simulation;

use sharded_store::*;
use testbed::campaign::{Campaign, Fault, FaultLimits, Injector};
use testbed::{Delivery, Random, ms};

use simulation::costs;
use simulation::layout::Layout;
use simulation::node::{Host, Input, Node};
use simulation::plan::{Plan, transaction};
use simulation::random::random_plan;
use simulation::run::Run;
use simulation::scenarios::Stage;
use simulation::search::search;
use simulation::violation::Outcome;
use simulation::workload::workload;

/// The environment variable that sets the number of runs with random faults.
const RUNS_VARIABLE: &str = "SPLITBRAIN_STORMS";
const DEFAULT_RUNS: usize = 400;

/// The handout allows this many shards.
const MAX_SHARDS: usize = 16;

/// Draws one to four groups, and any number of shards. Some transactions write to all shards.
fn draw_plan(seed: u64) -> Plan {
    let mut random = Random::from_seed(!seed);
    let groups: Vec<_> = (1..=1 + random.below(4) as u64).collect();
    let shards = 0..1 + random.below(MAX_SHARDS);
    let owners: Vec<_> = shards.map(|_| random.pick(&groups)).collect();
    let mut plan = workload(Stage::Both, Layout::new(&groups, &owners), seed, 300);
    plan.layout.encodes = random.below(4) == 0;
    let all_keys: Vec<_> = (0..owners.len() as Key).collect();
    for client in 1..=random.below(3) as ClientId {
        plan.write(random.below(300) as u64, client, &all_keys);
    }
    plan.calls.sort_by_key(|call| call.at);
    plan
}

/// A new client reads all shards in one transaction. After that, each group must serve that client
/// alone.
fn check_each_group_alone(run: &mut Run<'_, Node>) -> Outcome {
    let client = run.layout.clients;
    let setup = run.layout.setup.clone();
    let all_keys: Vec<_> = (0..setup.owners.len() as Key).collect();
    run.ask(client, transaction(&all_keys, &[], &[], ""))?;
    run.ask(client, Request::Owners)?;
    let answer = run.history.operations.last().and_then(|last| last.reply());
    let Some(Reply::Owners(owners)) = answer.cloned() else {
        panic!("expected the owners, but the answer is {answer:?}");
    };
    run.run_for(ms(500))?;

    for group in setup.groups.iter().filter(|group| owners.contains(group)) {
        let mut keys = all_keys.clone();
        keys.retain(|key| owners[*key as usize] == *group);
        let mut others: Vec<_> = run.layout.servers().collect();
        others.retain(|node| *node != run.layout.group(*group));
        for &node in &others {
            run.world.crash(node);
        }
        run.ask(client, transaction(&keys, &[], &[], ""))?;
        for node in others {
            run.world.restart(node)?;
        }
    }
    Ok(())
}

/// Crashes clients between two steps. The world would crash them within a step, before the history
/// has recorded it.
fn crash_clients(run: &mut Run<'_, Node>, faults: &Injector) {
    for client in 1..run.layout.clients {
        let crash = faults.at(format!("client {client}"), &[Fault::Crash]);
        if crash.is_some() {
            run.world.crash(run.layout.client(client));
        }
    }
}

/// Injects deposed leaders, which the world knows nothing about.
fn depose_leaders(run: &mut Run<'_, Node>, faults: &Injector) -> Outcome {
    for node in run.layout.servers() {
        let step = format!("{} gets a new leader", run.layout.name(node));
        if let Some(mut injection) = faults.at(step, &[Fault::Partition]) {
            let others = run.world.ids().filter(|other| *other != node);
            let followers = others.filter(|_| injection.below(2) == 0).collect();
            run.world.input(node, Input::Depose(followers))?;
        }
    }
    Ok(())
}

/// Injects faults for half a second, and then checks that the store recovers.
fn check_under_faults(run: &mut Run<'_, Node>, faults: &Injector) -> Outcome {
    let servers = run.layout.servers();
    let limits = FaultLimits::lasting_up_to(ms(1_000))
        .only_if(move |_, node, fault| fault != Fault::Crash || servers.contains(&node));
    run.world.inject(faults, limits);
    for _ in 0..20 {
        run.run_for(ms(25))?;
        crash_clients(run, faults);
        depose_leaders(run, faults)?;
    }

    run.world.calm()?;
    for node in run.layout.servers() {
        run.world.input(node, Input::Dismiss)?;
    }
    run.complete()?;
    costs::wait_until_idle(run, ms(2_000))?;
    check_each_group_alone(run)?;
    run.finish()
}

fn requests(faults: &Injector) -> Result<(), String> {
    let plan = draw_plan(faults.seed());
    Node::cluster(&plan.layout).run_with_faults(faults, |world| {
        let outcome = check_under_faults(&mut Run::new(world, &plan), faults);
        outcome.map_err(|broken| format!("{}: {}", broken.rule, broken.text).into())
    })
}

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("requests", 80, requests)
        .run();
}

#[test]
fn the_reference_survives_the_storms_of_the_hidden_tests() {
    let count = std::env::var(RUNS_VARIABLE).map_or(DEFAULT_RUNS, |count| count.parse().unwrap());
    let mut random = Random::of("storms");
    for number in 0..count {
        let seed = random.next();
        let plan = random_plan(Stage::ALL[number % Stage::ALL.len()], seed);
        if let Err((report, _)) = search::<Node>(&[plan], &|run| run.finish()) {
            panic!("run {number}, of seed {seed:#018x}:\n{report}");
        }
    }
}

#[test]
fn five_clients_that_all_want_all_shards_finish_in_time_on_the_slowest_network() {
    let groups: Vec<_> = (1..=MAX_SHARDS as GroupId).collect();
    let mut plan = Plan::new(Layout::new(&groups, &groups), 0);
    let all_keys: Vec<Key> = (0..MAX_SHARDS as Key).collect();
    for client in 1..=plan.layout.clients {
        plan.write(0, client, &all_keys);
    }
    let outcome = search::<Node>(&[plan], &|run| {
        let delay = |(from, to)| ms(if from == to { 20 } else { 10 });
        run.world
            .route(move |_, link, _| Delivery::After(delay(link)));
        run.finish()
    });
    outcome.unwrap_or_else(|(report, _)| panic!("{report}"));
}

#[test]
fn the_figures_that_a_grade_shows_are_those_of_the_reference() {
    let plan = costs::plan(0);
    let mut world = Node::cluster(&plan.layout).steer(0);
    let mut run = Run::new(&mut world, &plan);
    let measured = [1, 2, 3].map(|groups| costs::of_transaction(&mut run, groups).unwrap());
    assert_eq!(measured, costs::REFERENCE_TRANSACTIONS);
    let shown = costs::compare_move(costs::of_move(&mut run).unwrap());
    assert_eq!(shown, costs::compare_move(costs::REFERENCE_MOVE));
}
