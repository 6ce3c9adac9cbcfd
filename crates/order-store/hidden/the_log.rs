//! Criterion "the log": confirmed records survive any crash.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use node_kit::{Disk, MemoryDisk, Network};
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, vec};
use testbed::{MANY, Step, check_eq, failing_steps};

use super::cluster::{ThreeRegions, address};
use super::failing_disk::FailsOnce;
use super::log_calls::{Call, Trade, calls, happens_to, short};
use super::log_comparison::{Logs, stand_in, submission_side};
use super::{BrokenRule, check, until_broken};
use crate::{
    DurableTradingEngine, Member, OrderConfig, OrderStatus, ResilientOrderSystem, TradeEntry,
    WriteAheadLog,
};

#[test]
fn a_record_may_be_of_any_kind() {
    let log = WriteAheadLog::new(Arc::new(MemoryDisk::new()));
    let number = log.and_then(|mut log| log.append_record(&[255]));
    let rule =
        "Ok(1), because `append_record` accepts any bytes, and sequence numbers start at 1 (1.2)";
    check(
        matches!(number, Ok(1)),
        "append_record([255]) on a new disk",
        &number,
        rule,
    );
}

#[test]
fn the_log_agrees_with_the_reference() {
    testbed::compare("the log", 33, calls, |calls| {
        let mut logs = Logs::new();
        testbed::lockstep_with(calls, |call, right, found| {
            logs.apply(call, right, found);
            Step::Compare
        })
    });
}

#[test]
fn what_was_confirmed_survives_a_crash_at_any_moment() {
    let name = "what_was_confirmed_survives_a_crash_at_any_moment";
    testbed::compare(name, 75, calls, |calls| {
        let mut machine = submission_side::Machine::new();
        let first = stand_in(&Trade {
            symbol: "the first trade".to_owned(),
            price: 1.0,
            quantity: 1.0,
        });
        let mut confirmed = Vec::new();
        if machine.trade(&first).is_ok() {
            confirmed.push(first.symbol);
        }
        check(
            confirmed.len() == 1,
            "execute_trade with a new disk",
            &confirmed,
            "a confirmed trade",
        );
        let mut is_faulty = false;
        until_broken(calls, |call| {
            survives(&mut machine, &mut confirmed, &mut is_faulty, call)
        })
    });
}

/// Makes the call, and looks for the confirmed trades after a crash.
fn survives(
    machine: &mut submission_side::Machine,
    confirmed: &mut Vec<String>,
    is_faulty: &mut bool,
    call: &Call,
) -> Result<(), BrokenRule> {
    if let Call::Trade(trade) | Call::TradeWhileDiskFails { trade, .. } = call {
        if let Call::TradeWhileDiskFails { operation, .. } = call {
            machine.disk.fail_at(*operation);
        }
        if machine.trade(trade).is_ok() {
            confirmed.push(trade.symbol.clone());
        }
        if !*is_faulty {
            machine.disk.mend();
        }
        return Ok(());
    }
    if !happens_to(&mut machine.disk, is_faulty, call) {
        return Ok(());
    }
    let broken = |found: String| BrokenRule {
        what: "the list of symbols in the log after the restart".to_owned(),
        found,
        expected: format!("the confirmed trades, {}", shorts(confirmed)),
        rule: "Every trade that was confirmed must still be in the log, unchanged and in order, after any crash or restart. (1.3)",
    };
    let found = machine
        .open()
        .map_err(|error| broken(format!("the error `{error}`")))?;
    let found: Vec<_> = found.into_iter().map(|entry| entry.symbol).collect();
    let mut rest = found.iter();
    if confirmed
        .iter()
        .all(|symbol| rest.any(|found| found == symbol))
    {
        return Ok(());
    }
    Err(broken(shorts(&found)))
}

fn shorts(symbols: &[String]) -> String {
    let symbols: Vec<_> = symbols.iter().map(|symbol| short(symbol)).collect();
    format!("[{}]", symbols.join(", "))
}

/// Logs with the place where something else is written over them: in thousandths of what stands before
/// the last record.
fn damaged_logs() -> BoxedStrategy<Vec<Damage>> {
    let sizes = vec(prop_oneof![4 => 0..200_usize, 1 => Just(9_000)], 2..6);
    let bytes = prop_oneof![
        3 => any::<u8>().prop_map(|byte| vec![byte]),
        1 => vec(any::<u8>(), 2..40),
        1 => (1..500_usize).prop_map(|zeros| vec![0; zeros]),
    ];
    let damage = (sizes, 0..1_000_usize, bytes);
    let damage = damage.prop_map(|(symbols, place, bytes)| Damage {
        symbols,
        place,
        bytes,
    });
    vec(damage, 1)
}

#[derive(Clone)]
struct Damage {
    /// How long the symbols of the trades are.
    symbols: Vec<usize>,
    place: usize,
    /// What is written there.
    bytes: Vec<u8>,
}

impl Debug for Damage {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { symbols, bytes, .. } = self;
        write!(
            f,
            "trades with symbols of {symbols:?} bytes; {} bytes somewhere before the last record are overwritten",
            bytes.len()
        )
    }
}

#[test]
fn damage_is_an_error_and_never_a_shorter_log() {
    let name = "damage_is_an_error_and_never_a_shorter_log";
    testbed::compare(name, 75, damaged_logs, |damages| {
        let trade = Trade {
            symbol: "BTC/USD".to_owned(),
            price: 1.0,
            quantity: 1.0,
        };
        let traded = submission_side::Machine::new().trade(&trade);
        check(
            traded == Ok(1),
            "execute_trade with a new disk",
            &traded,
            "Ok(1): ids are counted from 1 on",
        );
        until_broken(damages, |damage| {
            let mut machine = submission_side::Machine::new();
            let mut before = 0;
            for length in &damage.symbols {
                before = machine.disk.bytes().len();
                let trade = Trade {
                    symbol: "x".repeat(*length),
                    price: 1.0,
                    quantity: 1.0,
                };
                // That it succeeds is tested elsewhere.
                let _ = machine.trade(&trade);
            }
            let whole = machine.trades().len();
            // Damage to the last record looks like a crash.
            let place = before * damage.place / 1_000;
            let mut bytes = machine.disk.bytes();
            for (byte, damage) in bytes[place..before].iter_mut().zip(&damage.bytes) {
                *byte = *damage;
            }
            if damage.place % 3 == 0 {
                // A later crash has left zeros.
                bytes.extend([0; 20]);
            }
            let length = bytes.len();
            machine.disk = MemoryDisk::with(bytes);
            // An attempt that fails must not remove the damage for the next one.
            let recovered = machine.recover();
            drop(WriteAheadLog::new(Arc::new(machine.disk.clone())));
            let attempts = [recovered, machine.open(), machine.open()];
            match attempts.iter().flatten().map(Vec::len).min() {
                Some(found) if found != whole => Err(BrokenRule {
                    what: format!(
                        "recovering or repeatedly opening a log of {length} bytes that was overwritten from byte {place} on"
                    ),
                    found: format!("Ok with {found} trades"),
                    expected: format!("an error, or all {whole} trades"),
                    rule: "A crash can tear only the last record. If a whole record follows an invalid record, \
                           the log is damaged. Opening a damaged log must return an error instead of a shorter \
                           log. (1.3)",
                }),
                _ => Ok(()),
            }
        })
    });
}

#[test]
fn the_error_says_where_the_damage_is() {
    let disk = MemoryDisk::new();
    let open = DurableTradingEngine::new(Arc::new(disk.clone()));
    let mut open = open.expect("the disk is new");
    let mut ends = vec![0];
    for n in 0..30 {
        let symbol = format!("symbol {n}");
        open.execute_trade(&symbol, "BUY", 42000.5, 0.25)
            .expect("the disk works");
        ends.push(disk.bytes().len());
    }
    let mut bytes = disk.bytes();
    let place = usize::midpoint(ends[20], ends[21]);
    bytes[place] ^= 1;
    let fault = DurableTradingEngine::new(Arc::new(MemoryDisk::with(bytes)));
    let told = fault
        .err()
        .map(|error| error.to_string())
        .unwrap_or_default();
    let numbers = told.split(|letter: char| !letter.is_ascii_digit());
    let mut numbers = numbers.filter_map(|number| number.parse::<usize>().ok());
    let done = format!(
        "opening a log whose record from byte {} on is damaged",
        ends[20]
    );
    check(
        numbers.any(|number| (ends[20]..=place).contains(&number)),
        &done,
        &told,
        "an error that names the byte where this record begins",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_with_a_damaged_log_does_not_start_without_its_orders() {
    let mut cluster = ThreeRegions::new().await;
    let disk = cluster.machines.machine(0).disk().clone();
    cluster.order(0, "first").await;
    let before = disk.bytes();
    for n in 0..5 {
        cluster.order(0, &format!("later {n}")).await;
    }
    let bytes = disk.bytes();
    let orders = |node: &ResilientOrderSystem| {
        let own = node
            .get_replication_status()
            .into_iter()
            .find(|status| status.node == 0);
        own.expect("get_replication_status() lists all nodes, this one too (1.2)")
            .orders
    };
    let whole = cluster.machines.node(0).map_or(0, orders);
    cluster.machines.kill(0, 1);
    // What stood there before the later orders has whole records behind it.
    let stable = before
        .iter()
        .zip(&bytes)
        .take_while(|(one, other)| one == other);
    let stable = stable.count();
    for place in (0..stable).step_by(stable / 20 + 1) {
        let mut damaged = bytes.clone();
        damaged[place] ^= 1;
        let opened = open_alone(Arc::new(MemoryDisk::with(damaged)));
        let found = opened.as_ref().map(orders).map_err(ToString::to_string);
        let done = format!(
            "the number of orders of a node whose log has a flipped bit in byte {place} of {}",
            bytes.len()
        );
        let rule = format!(
            "either an error or all {whole} orders. A node must never open a damaged log and silently lose records. (1.3)"
        );
        check(found.is_err() || found == Ok(whole), &done, &found, &rule);
    }
}

/// Node 0, whose peers all refuse connections.
fn open_alone(disk: Arc<dyn Disk>) -> std::io::Result<ResilientOrderSystem> {
    let member = |node| Member {
        region: "eu".to_owned(),
        address: address(node),
    };
    let config = OrderConfig {
        nodes: (0..5).map(member).collect(),
        ..OrderConfig::default()
    };
    ResilientOrderSystem::open(config, disk, Network::new(1).peers(&address(0)))
}

/// The symbols of the trades on a disk.
fn symbols_on(disk: &MemoryDisk) -> Result<Vec<String>, String> {
    let engine =
        DurableTradingEngine::new(Arc::new(disk.clone())).map_err(|error| error.to_string())?;
    Ok(engine
        .get_trades()
        .iter()
        .map(|trade| trade.symbol.clone())
        .collect())
}

/// Opens the log and executes trades. Returns the symbols of those that were confirmed.
fn execute(disk: Arc<dyn Disk>, symbols: &[&str]) -> Vec<String> {
    let Ok(mut engine) = DurableTradingEngine::new(disk) else {
        return Vec::new();
    };
    let confirmed = symbols
        .iter()
        .filter(|symbol| engine.execute_trade(symbol, "BUY", 1.0, 1.0).is_ok());
    confirmed.map(|symbol| (*symbol).to_owned()).collect()
}

fn check_kept(disk: &MemoryDisk, confirmed: &[String], after: &str) {
    check(
        !confirmed.is_empty(),
        "the confirmed trades on a new disk",
        confirmed,
        "at least one, because a trade must succeed while the disk works (1.3)",
    );
    let lost = symbols_on(&disk.crash(0)).map(|found| {
        let mut rest = found.iter();
        confirmed
            .iter()
            .position(|symbol| !rest.any(|found| found == symbol))
    });
    let done = format!("the index of the first confirmed trade that is missing after {after}");
    check_eq(
        &done,
        lost,
        Ok(None),
        "Every trade that was confirmed must still be in the log, unchanged and in order, after any crash or restart. (1.3)",
    );
}

#[test]
fn one_failed_operation_loses_no_confirmed_trade() {
    for loses_unsynced in [false, true] {
        for step in failing_steps(80) {
            let disk = MemoryDisk::new();
            let mut confirmed = execute(Arc::new(disk.clone()), &["first", "second"]);
            confirmed.extend(execute(
                FailsOnce::new(&disk, &step, loses_unsynced),
                &[&"long".repeat(90), "a", "b"],
            ));
            check_kept(
                &disk,
                &confirmed,
                &format!("the disk failed once, at {step} of a restart and three trades"),
            );
        }
    }
}

#[test]
fn a_refused_trade_does_not_count() {
    for step in failing_steps(40) {
        let disk = FailsOnce::new(&MemoryDisk::new(), &step, false);
        if let Ok(mut engine) = DurableTradingEngine::new(disk)
            && engine.execute_trade("refused", "BUY", 1.0, 1.0).is_err()
        {
            let done = format!("the number of trades after the only one has failed, at {step}");
            let rule = "A trade for which `execute_trade` returned an error must not count, neither right away \
                        nor after a restart. (1.3)";
            check_eq(&done, engine.get_trades().len(), 0, rule);
        }
    }
    for seed in 0..6 {
        for step in failing_steps(40) {
            let disk = MemoryDisk::new();
            let mut confirmed = execute(Arc::new(disk.clone()), &["first"]);
            confirmed.extend(execute(FailsOnce::new(&disk, &step, false), &["second"]));
            let disk = if seed == 0 { disk } else { disk.crash(seed) };
            let done = format!("the trades after the disk failed once, at {step}, and a restart");
            check_eq(
                &done,
                symbols_on(&disk),
                Ok(confirmed),
                "A trade for which `execute_trade` returned an error must not count, neither right away nor \
                 after a restart. (1.3)",
            );
        }
    }
}

#[test]
fn a_torn_trade_is_removed() {
    let disk = MemoryDisk::new();
    execute(Arc::new(disk.clone()), &["first", "second"]);
    let mut torn = disk.bytes();
    torn.truncate(torn.len().saturating_sub(5));
    let disk = MemoryDisk::with(torn.clone());
    let is_removed = symbols_on(&disk).is_ok_and(|found| found.len() == 2) || disk.bytes() != torn;
    check_eq(
        "whether opening a log with a torn record changes the file",
        is_removed,
        true,
        "Opening a log must remove a torn last record from the file. (1.3)",
    );
}

#[test]
fn long_logs_and_unusual_records_survive_a_crash() {
    let (disk, long) = (MemoryDisk::new(), "x".repeat(1_100_000));
    let mut confirmed = execute(
        Arc::new(disk.clone()),
        &[vec!["a"; MANY], vec![&long, "last"]].concat(),
    );
    check_kept(
        &disk,
        &confirmed,
        &format!("{MANY} trades and one with a symbol of 1.1 MB"),
    );

    let disk = MemoryDisk::new();
    let count = execute(Arc::new(disk.clone()), &[&long[..70_000], "last"]).len();
    let mut damaged = disk.bytes();
    if count == 2 {
        damaged.iter_mut().take(40).for_each(|byte| *byte = 0xff);
        let found = symbols_on(&MemoryDisk::with(damaged)).map(|found| found.len());
        let done = "the number of trades after damage to the first of two, which has 70 KB";
        check(
            matches!(found, Err(_) | Ok(2)),
            done,
            &found,
            "either an error or both trades. Opening a damaged log must never silently lose records. (1.3)",
        );
    }

    let disk = MemoryDisk::new();
    confirmed = execute(Arc::new(disk.clone()), &["first"]);
    let mut log = WriteAheadLog::new(Arc::new(disk.clone())).expect("the log is whole");
    for (trade_id, price) in (2..).zip([f64::NAN, f64::INFINITY, 1.0]) {
        let (symbol, side) = (price.to_string(), "BUY".to_owned());
        let entry = TradeEntry {
            sequence: 0,
            trade_id,
            symbol,
            side,
            price,
            quantity: 1.0,
        };
        if log.append(entry).is_ok() && price.is_finite() {
            confirmed.push(price.to_string());
        }
    }
    check_kept(
        &disk,
        &confirmed,
        "`append` with the prices NaN, infinity and 1",
    );

    let (mut disk, mut last) = (MemoryDisk::new(), 0);
    for record in [&b"a"[..], b"", &[0; 16], b"\xff\n\xfe", b"b", b"c"] {
        let log = WriteAheadLog::new(Arc::new(disk.clone()));
        // A record that is refused is not lost.
        let number = log.map(|mut log| log.append_record(record).ok());
        check(
            number
                .as_ref()
                .is_ok_and(|number| number.is_none_or(|number| number > last)),
            &format!("opening the log after a crash, and append_record({record:?})"),
            &number,
            &format!("a number above {last}: the earlier records are still there (1.3)"),
        );
        last = number.ok().flatten().unwrap_or(last);
        disk = disk.crash(0);
    }
}

/// Opens node 0 alone, sets the order to `Filled` if `fills` says so, and returns whether it has a status past `Failed`.
async fn has_status(
    disk: Arc<dyn Disk>,
    id: u64,
    fills: impl FnOnce() -> bool,
) -> Result<bool, String> {
    let node = open_alone(disk).map_err(|error| error.to_string())?;
    let work = async {
        if fills() {
            let filling = node.update_order_status(id, OrderStatus::Filled);
            let _ = tokio::time::timeout(std::time::Duration::from_millis(5), filling).await;
        }
        let order = node.get_order(id).await.ok().flatten();
        order.is_some_and(|order| {
            matches!(order.status, OrderStatus::Cancelled | OrderStatus::Filled)
        })
    };
    tokio::select! {
        biased;
        found = work => Ok(found),
        () = node.run() => Ok(false),
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_keeps_its_orders_whenever_its_disk_fails() {
    let cluster = ThreeRegions::quiet().await;
    let id = cluster
        .order_where(0, "BTC/USD", |homes| homes.contains(&0))
        .await;
    let later = cluster
        .order_where(0, "BTC/USD", |homes| homes.contains(&0))
        .await;
    cluster.set_status(0, id, "Cancelled").await;
    let disk = cluster.machines.machine(0).disk().clone();
    // Whether a node without peers shows its own copy is tested elsewhere.
    let shows = has_status(Arc::new(MemoryDisk::with(disk.bytes())), id, || false).await;
    let rule = "Everything that a node has confirmed must stay in its log, whenever its disk fails or the node crashes. (1.3)";
    for step in failing_steps(8) {
        let found = has_status(
            FailsOnce::new(&MemoryDisk::with(disk.bytes()), &step, false),
            id,
            || false,
        )
        .await;
        let done = format!("whether a node has its order if {step} of opening its disk fails");
        check(
            found.is_err() || found == shows,
            &done,
            &found,
            &format!("an error, or true. {rule}"),
        );
    }
    // The next status takes the log past 256 KiB, most of which is outdated: a node may rewrite it then.
    let Ok(large) = cluster
        .node(0)
        .place_order(&"x".repeat(67_000), 1.0, 1.0)
        .await
    else {
        return;
    };
    for status in [OrderStatus::Failed, OrderStatus::Cancelled] {
        let _ = cluster.node(0).update_order_status(large, status).await;
    }
    let before = disk.bytes();
    // With one other node in reach, whatever is confirmed is on this disk.
    cluster.isolate(&[0, 1]);
    disk.fail_at(7);
    let _ = cluster
        .node(0)
        .update_order_status(large, OrderStatus::Filled)
        .await;
    disk.mend();
    let is_confirmed = cluster.set_status(0, later, "Cancelled").await.0 == 200;
    let after = Arc::new(disk.crash(1));
    drop(cluster);
    if is_confirmed && shows == Ok(true) {
        let done = "whether a node with a long log has a status that it confirmed between a disk failure and a crash";
        check_eq(
            done,
            has_status(after, later, || false).await,
            Ok(true),
            rule,
        );
    }
    if has_status(Arc::new(MemoryDisk::with(before.clone())), large, || false).await != Ok(true) {
        return;
    }
    // A rewrite in place is most fragile when it overwrites the old records, and when it shortens the file.
    for (operation, is_torn) in [(6, true), (7, false), (99, false)] {
        let disk = MemoryDisk::with(before.clone());
        let watched = FailsOnce::watch(&disk);
        let _ = has_status(watched.clone(), large, || {
            disk.fail_at(operation);
            true
        })
        .await;
        let left = if is_torn {
            disk.crash(1)
        } else {
            watched.crash_after_truncation()
        };
        let done = format!(
            "whether a node has a confirmed status after a crash at disk operation {operation} of the next change"
        );
        check_eq(
            &done,
            has_status(Arc::new(left), large, || false).await,
            Ok(true),
            rule,
        );
    }
    // There is room for the change, but not for a second copy of the order.
    let disk = MemoryDisk::with(before.clone());
    disk.capacity(Some(before.len() as u64 + 70_000));
    let _ = has_status(Arc::new(disk.clone()), large, || {
        disk.fail_at(7);
        true
    })
    .await;
    let done = "whether a node has a confirmed status after a crash on a disk that is nearly full";
    check_eq(
        done,
        has_status(Arc::new(disk.crash(1)), large, || false).await,
        Ok(true),
        rule,
    );
}
