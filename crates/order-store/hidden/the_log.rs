//! Criterion "the log": confirmed records survive any crash.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use node_kit::{Disk, MemoryDisk};
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, vec};
use testbed::{MANY, Step, check_eq, failing_steps};

use super::cluster::{LARGE_SYMBOL_LEN, ThreeRegions};
use super::failing_disk::FailsOnce;
use super::log_calls::{Call, Trade, calls, happens_to, short};
use super::log_comparison::{DURABLE, Logs, submission_side};
use super::lone_node::{count_orders, fill_order, has_status};
use super::{BrokenRule, check, until_broken};
use crate::{DurableTradingEngine, OrderStatus, TradeEntry, WriteAheadLog};

const REFUSED: &str = "A trade for which `execute_trade` returned an error must not count, \
                       neither right away nor after a restart. (1.3)";
const NODE_IS_DURABLE: &str = "Everything that a node has confirmed must stay in its log, \
                               whenever its disk fails or the node crashes. (1.3)";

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
        let first = Trade::of("the first trade");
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
            apply_and_check(&mut machine, &mut confirmed, &mut is_faulty, call)
        })
    });
}

/// Makes the call, and looks for the confirmed trades after a crash.
fn apply_and_check(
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

    let has_restarted = happens_to(&mut machine.disk, is_faulty, call);
    if !has_restarted {
        return Ok(());
    }

    let broken = |found: String| BrokenRule {
        what: "the list of symbols in the log after the restart".to_owned(),
        found,
        expected: format!("the confirmed trades, {}", describe_symbols(confirmed)),
        rule: DURABLE,
    };
    let found = machine
        .open()
        .map_err(|error| broken(format!("the error `{error}`")))?;
    let found: Vec<_> = found.into_iter().map(|entry| entry.symbol).collect();
    match first_missing(confirmed, &found) {
        None => Ok(()),
        Some(_) => Err(broken(describe_symbols(&found))),
    }
}

/// The index of the first `confirmed` symbol that is missing from `log`, or out of order. The log
/// may have other symbols in between.
fn first_missing(confirmed: &[String], mut log: &[String]) -> Option<usize> {
    for (index, symbol) in confirmed.iter().enumerate() {
        match log.iter().position(|logged| logged == symbol) {
            Some(position) => log = &log[position + 1..],
            None => return Some(index),
        }
    }
    None
}

fn describe_symbols(symbols: &[String]) -> String {
    let symbols: Vec<_> = symbols.iter().map(|symbol| short(symbol)).collect();
    format!("[{}]", symbols.join(", "))
}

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

/// A log that is overwritten somewhere before its last record.
#[derive(Clone)]
struct Damage {
    /// How long the symbols of the trades are.
    symbols: Vec<usize>,
    /// Where the damage begins, in thousandths of the bytes before the last record.
    place: usize,
    /// What is written there.
    bytes: Vec<u8>,
}

impl Debug for Damage {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { symbols, bytes, .. } = self;
        write!(
            f,
            "trades with symbols of {symbols:?} bytes; {} bytes somewhere before the last record \
             are overwritten",
            bytes.len()
        )
    }
}

#[test]
fn damage_is_an_error_and_never_a_shorter_log() {
    let name = "damage_is_an_error_and_never_a_shorter_log";
    testbed::compare(name, 75, damaged_logs, |damages| {
        let mut machine = submission_side::Machine::new();
        let traded = machine.trade(&Trade::of("BTC/USD"));
        check(
            traded.is_ok() && machine.trades().len() == 1,
            "execute_trade with a new disk",
            &traded,
            "Ok, and an engine that lists the trade, because the disk works",
        );
        until_broken(damages, check_damage)
    });
}

fn check_damage(damage: &Damage) -> Result<(), BrokenRule> {
    let mut machine = submission_side::Machine::new();
    let mut last_record = 0;
    for length in &damage.symbols {
        last_record = machine.disk.bytes().len();
        // That it succeeds is tested elsewhere.
        let _ = machine.trade(&Trade::of(&"x".repeat(*length)));
    }
    let total = machine.trades().len();

    // The last record stays intact, because damage to it looks like a crash.
    let place = last_record * damage.place / 1_000;
    let mut bytes = machine.disk.bytes();
    for (byte, damage) in bytes[place..last_record].iter_mut().zip(&damage.bytes) {
        *byte = *damage;
    }
    // In a third of the logs, a later crash has left zeros too.
    if damage.place.is_multiple_of(3) {
        bytes.extend([0; 20]);
    }
    let length = bytes.len();
    machine.disk = MemoryDisk::with(bytes);

    // An attempt that fails must not remove the damage for the next one.
    let recovered = machine.recover();
    drop(WriteAheadLog::new(Arc::new(machine.disk.clone())));
    let attempts = [recovered, machine.open(), machine.open()];
    match attempts.iter().flatten().map(Vec::len).min() {
        Some(found) if found != total => Err(BrokenRule {
            what: format!(
                "recovering or repeatedly opening a log of {length} bytes that was overwritten \
                 from byte {place} on"
            ),
            found: format!("Ok with {found} trades"),
            expected: format!("an error, or all {total} trades"),
            rule: "A crash can tear only the last record. If a whole record follows an invalid \
                   record, the log is damaged. Opening a damaged log must return an error instead \
                   of a shorter log. (1.3)",
        }),
        _ => Ok(()),
    }
}

#[test]
fn the_error_says_where_the_damage_is() {
    let disk = MemoryDisk::new();
    let mut engine = DurableTradingEngine::new(Arc::new(disk.clone())).expect("the disk is new");
    let mut ends = vec![0];
    for n in 0..30 {
        let symbol = format!("symbol {n}");
        engine
            .execute_trade(&symbol, "BUY", 42000.5, 0.25)
            .expect("the disk works");
        ends.push(disk.bytes().len());
    }

    // The offset of a late record is too large to be mistaken for another number in the message.
    let mut bytes = disk.bytes();
    let place = usize::midpoint(ends[20], ends[21]);
    bytes[place] ^= 1;

    let opened = DurableTradingEngine::new(Arc::new(MemoryDisk::with(bytes)));
    let message = opened
        .err()
        .map(|error| error.to_string())
        .unwrap_or_default();
    let numbers = message.split(|letter: char| !letter.is_ascii_digit());
    let mut numbers = numbers.filter_map(|number| number.parse::<usize>().ok());
    let action = format!(
        "opening a log whose record from byte {} on is damaged",
        ends[20]
    );
    check(
        numbers.any(|number| (ends[20]..=place).contains(&number)),
        &action,
        &message,
        "an error that names the byte where this record begins",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_with_a_damaged_log_does_not_start_without_its_orders() {
    let mut cluster = ThreeRegions::new().await;
    let disk = cluster.machines.machine(0).disk().clone();
    let mut ids = vec![cluster.order(0, "first").await];
    let before = disk.bytes();
    for n in 0..9 {
        ids.push(cluster.order(0, &format!("later {n}")).await);
    }
    let bytes = disk.bytes();
    cluster.crash(0);
    let total = count_orders(disk_with(&bytes), &ids).await.unwrap_or(0);

    // Only the bytes that the later orders left unchanged are sure to have whole records after
    // them.
    let stable = before
        .iter()
        .zip(&bytes)
        .take_while(|(one, other)| one == other);
    let stable = stable.count();
    for place in (0..stable).step_by(stable / 20 + 1) {
        let mut damaged = bytes.clone();
        damaged[place] ^= 1;
        let found = count_orders(disk_with(&damaged), &ids).await;
        let action = format!(
            "the number of orders of a node whose log has a flipped bit in byte {place} of {}",
            bytes.len()
        );
        let rule = format!(
            "either an error or all {total} orders. A node must never open a damaged log and \
             silently lose records. (1.3)"
        );
        check(found.is_err() || found == Ok(total), &action, &found, &rule);
    }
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
    let mut confirmed = Vec::new();
    for &symbol in symbols {
        if engine.execute_trade(symbol, "BUY", 1.0, 1.0).is_ok() {
            confirmed.push(symbol.to_owned());
        }
    }
    confirmed
}

/// Fails unless the `confirmed` trades survive a crash of the disk.
fn check_kept(disk: &MemoryDisk, confirmed: &[String], after: &str) {
    check(
        !confirmed.is_empty(),
        "the confirmed trades on a new disk",
        confirmed,
        "at least one, because a trade must succeed while the disk works (1.3)",
    );

    let lost = symbols_on(&disk.crash(0)).map(|log| first_missing(confirmed, &log));
    let action = format!("the index of the first confirmed trade that is missing after {after}");
    check_eq(&action, lost, Ok(None), DURABLE);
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
    a_refused_trade_is_not_listed();
    a_refused_trade_does_not_return_after_a_restart();
}

fn a_refused_trade_is_not_listed() {
    for step in failing_steps(40) {
        let disk = FailsOnce::new(&MemoryDisk::new(), &step, false);
        if let Ok(mut engine) = DurableTradingEngine::new(disk)
            && engine.execute_trade("refused", "BUY", 1.0, 1.0).is_err()
        {
            let action = format!("the number of trades after the only one has failed, at {step}");
            check_eq(&action, engine.get_trades().len(), 0, REFUSED);
        }
    }
}

fn a_refused_trade_does_not_return_after_a_restart() {
    // The first restart is a clean one, which keeps all unsynced data.
    for crash_seed in [None, Some(1), Some(2), Some(3), Some(4), Some(5)] {
        for step in failing_steps(40) {
            let mut disk = MemoryDisk::new();
            let mut confirmed = execute(Arc::new(disk.clone()), &["first"]);
            confirmed.extend(execute(FailsOnce::new(&disk, &step, false), &["second"]));
            if let Some(seed) = crash_seed {
                disk = disk.crash(seed);
            }
            let action = format!("the trades after the disk failed once, at {step}, and a restart");
            check_eq(&action, symbols_on(&disk), Ok(confirmed), REFUSED);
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

    // In a format that pads its records, both trades may still be whole.
    let has_both = symbols_on(&disk).is_ok_and(|found| found.len() == 2);
    let is_removed = has_both || disk.bytes() != torn;
    check_eq(
        "whether opening a log with a torn record changes the file",
        is_removed,
        true,
        "Opening a log must remove a torn last record from the file. (1.3)",
    );
}

#[test]
fn long_logs_and_unusual_records_survive_a_crash() {
    a_long_log_survives();
    damage_to_a_long_record_is_an_error();
    a_price_that_is_not_finite_harms_no_other_trade();
    empty_and_binary_records_harm_no_others();
}

fn a_long_log_survives() {
    let disk = MemoryDisk::new();
    let long = "x".repeat(1_100_000);
    let confirmed = execute(
        Arc::new(disk.clone()),
        &[vec!["a"; MANY], vec![&long, "last"]].concat(),
    );
    check_kept(
        &disk,
        &confirmed,
        &format!("{MANY} trades and one with a symbol of 1.1 MB"),
    );
}

fn damage_to_a_long_record_is_an_error() {
    let disk = MemoryDisk::new();
    let count = execute(Arc::new(disk.clone()), &[&"x".repeat(70_000), "last"]).len();
    let mut damaged = disk.bytes();
    if count == 2 {
        damaged.iter_mut().take(40).for_each(|byte| *byte = 0xff);
        let found = symbols_on(&MemoryDisk::with(damaged)).map(|found| found.len());
        let action = "the number of trades after damage to the first of two, which has 70 KB";
        check(
            matches!(found, Err(_) | Ok(2)),
            action,
            &found,
            "either an error or both trades. Opening a damaged log must never silently lose \
             records. (1.3)",
        );
    }
}

fn a_price_that_is_not_finite_harms_no_other_trade() {
    let disk = MemoryDisk::new();
    let mut confirmed = execute(Arc::new(disk.clone()), &["first"]);
    let mut log = WriteAheadLog::new(Arc::new(disk.clone())).expect("the log is whole");
    for (trade_id, price) in (2..).zip([f64::NAN, f64::INFINITY, 1.0]) {
        let entry = TradeEntry {
            sequence: 0,
            trade_id,
            symbol: price.to_string(),
            side: "BUY".to_owned(),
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
}

fn empty_and_binary_records_harm_no_others() {
    let mut disk = MemoryDisk::new();
    let mut last = None;
    for record in [
        &b"a"[..],
        b"second",
        b"",
        &[0; 16],
        b"\xff\n\xfe",
        b"b",
        b"c",
    ] {
        let log = WriteAheadLog::new(Arc::new(disk.clone()));
        // A record that is refused is not lost.
        let number = log.map(|mut log| log.append_record(record).ok());
        let is_later = number.as_ref().is_ok_and(|&it| it.is_none() || it > last);
        // Numbers that start again at each restart say nothing about the earlier records.
        if record == b"second" && number.is_ok() && !is_later {
            return;
        }
        check(
            is_later,
            &format!("opening the log after a crash, and append_record({record:?})"),
            &number,
            &format!("a number above {last:?}: the earlier records are still there (1.3)"),
        );
        last = number.ok().flatten().or(last);
        disk = disk.crash(0);
    }
}

// The reference compacts its log in place, which is most fragile at these two disk operations of
// the change that triggers it. For other designs, they are just two more moments to fail.
const SYNC_OF_THE_OVERWRITE: u64 = 6;
const TRUNCATION: u64 = 7;
/// A disk operation that a single change does not reach.
const AFTER_THE_CHANGE: u64 = 99;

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
    let baseline = has_status(disk_with(&disk.bytes()), id).await;
    a_failure_while_opening_loses_nothing(&disk, id, &baseline).await;

    // Write three versions of a large order. The fourth may trigger a compaction.
    let node = cluster.node(0);
    let symbol = "x".repeat(LARGE_SYMBOL_LEN);
    let Ok(large) = node.place_order(&symbol, 1.0, 1.0).await else {
        return;
    };
    for status in [OrderStatus::Failed, OrderStatus::Cancelled] {
        let _ = node.update_order_status(large, status).await;
    }
    let long_log = disk.bytes();

    let crashed = cancel_after_a_failed_compaction(cluster, large, later).await;
    if let Some(crashed) = crashed
        && baseline == Ok(true)
    {
        let action = "whether a node with a long log has a status that it confirmed between a \
                      disk failure and a crash";
        check_status_is_kept(action, crashed, later).await;
    }

    if has_status(disk_with(&long_log), large).await == Ok(true) {
        a_crash_during_compaction_loses_nothing(&long_log, large).await;
        compaction_on_a_full_disk_loses_nothing(&long_log, large).await;
    }
}

fn disk_with(log: &[u8]) -> Arc<MemoryDisk> {
    Arc::new(MemoryDisk::with(log.to_vec()))
}

async fn check_status_is_kept(action: &str, disk: MemoryDisk, id: u64) {
    let found = has_status(Arc::new(disk), id).await;
    check_eq(action, found, Ok(true), NODE_IS_DURABLE);
}

async fn a_failure_while_opening_loses_nothing(
    disk: &MemoryDisk,
    id: u64,
    baseline: &Result<bool, String>,
) {
    for step in failing_steps(8) {
        let failing = FailsOnce::new(&MemoryDisk::with(disk.bytes()), &step, false);
        let found = has_status(failing, id).await;
        let action = format!("whether a node has its order if {step} of opening its disk fails");
        check(
            found.is_err() || found == *baseline,
            &action,
            &found,
            &format!("an error, or true. {NODE_IS_DURABLE}"),
        );
    }
}

/// Makes the disk of node 0 fail while the order `large` is filled, and then cancels the order
/// `id`. If that is confirmed, returns what a crash leaves of the disk.
async fn cancel_after_a_failed_compaction(
    cluster: ThreeRegions,
    large: u64,
    id: u64,
) -> Option<MemoryDisk> {
    let disk = cluster.machines.machine(0).disk();
    // With one other node in reach, whatever is confirmed is on this disk.
    cluster.isolate(&[0, 1]);
    disk.fail_at(TRUNCATION);
    let _ = cluster
        .node(0)
        .update_order_status(large, OrderStatus::Filled)
        .await;
    disk.mend();

    let answer = cluster.set_status(0, id, "Cancelled").await;
    let crashed = disk.crash(1);
    (answer.status() == 200).then_some(crashed)
}

async fn a_crash_during_compaction_loses_nothing(log: &[u8], id: u64) {
    for operation in [SYNC_OF_THE_OVERWRITE, TRUNCATION, AFTER_THE_CHANGE] {
        let disk = MemoryDisk::with(log.to_vec());
        let watched = FailsOnce::watch(&disk);
        fill_order(watched.clone(), id, || disk.fail_at(operation)).await;
        let crashed = if operation == SYNC_OF_THE_OVERWRITE {
            disk.crash(1)
        } else {
            watched.crash_after_truncation()
        };
        let action = format!(
            "whether a node has a confirmed status after a crash at disk operation {operation} of \
             the next change"
        );
        check_status_is_kept(&action, crashed, id).await;
    }
}

async fn compaction_on_a_full_disk_loses_nothing(log: &[u8], id: u64) {
    // There is room for the change, but not for a second copy of the order.
    let disk = MemoryDisk::with(log.to_vec());
    disk.capacity(Some((log.len() + LARGE_SYMBOL_LEN + 3_000) as u64));
    fill_order(Arc::new(disk.clone()), id, || disk.fail_at(TRUNCATION)).await;

    let action =
        "whether a node has a confirmed status after a crash on a disk that is nearly full";
    check_status_is_kept(action, disk.crash(1), id).await;
}
