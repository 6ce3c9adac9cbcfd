//! Compares the submission's log with the reference's after each call.

use testbed::View;

use super::log_calls::{Call, Trade, happens_to, short};

pub(super) const DURABLE: &str = "Every trade that was confirmed must still be in the log, \
                                  unchanged and in order, after any crash or restart. (1.3)";

/// A trade in a log.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Entry {
    sequence: u64,
    trade_id: u64,
    pub(super) symbol: String,
    side: String,
    price: f64,
    quantity: f64,
}

testbed::sides!(pub(super) "the_log_side.rs");

/// The submission on a disk that fails, and the reference on one that never does.
pub(super) struct Logs {
    reference: reference_side::Machine,
    submission: submission_side::Machine,
    /// Whether writes to the submission's disk may fail now.
    is_faulty: bool,
    /// Whether the disk has failed since the log was opened. Its content is unknown then, so the
    /// log may refuse trades.
    has_failed: bool,
    /// The trades that have failed since the last success. A crash may leave one of them in the
    /// log.
    unconfirmed: Vec<Trade>,
}

impl Logs {
    pub(super) fn new() -> Self {
        Self {
            reference: reference_side::Machine::new(),
            submission: submission_side::Machine::new(),
            is_faulty: false,
            has_failed: false,
            unconfirmed: Vec::new(),
        }
    }

    pub(super) fn apply(&mut self, call: &Call, expected: &mut View, actual: &mut View) {
        self.has_failed |= matches!(
            call,
            Call::DiskFailsAt(_) | Call::TradeWhileDiskFails { .. }
        );
        match call {
            Call::Trade(trade) => self.trade(trade, expected, actual),
            Call::Trades(count) => {
                for _ in 0..*count {
                    self.trade(&Trade::of("one of many"), expected, actual);
                }
            }
            Call::Append(trade) => self.append(trade, expected, actual),
            Call::TradeWhileDiskFails { operation, trade } => {
                if !self.is_faulty {
                    self.submission.disk.fail_at(*operation);
                    self.is_faulty = true;
                    self.trade(trade, expected, actual);
                    self.submission.disk.mend();
                    self.is_faulty = false;
                }
            }
            _ => {
                let mut is_unsynced = self.is_faulty || !self.unconfirmed.is_empty();
                let disk = &mut self.submission.disk;
                if happens_to(disk, &mut is_unsynced, call) {
                    self.open(expected, actual);
                }
                self.is_faulty = is_unsynced;
            }
        }

        show_last_trade(self.reference.last_trade(), expected);
        show_last_trade(self.submission.last_trade(), actual);
    }

    fn trade(&mut self, trade: &Trade, expected: &mut View, actual: &mut View) {
        let id = self.submission.trade(trade);
        if id.is_err() && (self.is_faulty || self.has_failed || !is_finite(trade)) {
            self.unconfirmed.push(trade.clone());
            return;
        }
        self.unconfirmed.clear();
        let rule = "`execute_trade` returns the id of the new trade. Ids start at 1 and increase \
                    by 1, even across restarts. (1.3)";
        expected.equal(
            "execute_trade",
            self.reference.trade(&stand_in(trade)),
            rule,
        );
        actual.equal("execute_trade", id, rule);
    }

    fn append(&mut self, trade: &Trade, expected: &mut View, actual: &mut View) {
        if self.is_faulty || !is_finite(trade) {
            return;
        }
        // Reopening settles whether a failed trade is in the log, which decides the next id.
        self.open(expected, actual);
        let id = self.reference.trades().len() as u64 + 1;
        let rule = "`append` returns the sequence number of the new record. These numbers start \
                    at 1 and increase by 1, even across restarts. (1.3)";
        expected.equal("append", self.reference.append(trade, id), rule);
        actual.equal("append", self.submission.append(trade, id), rule);
    }

    fn open(&mut self, expected: &mut View, actual: &mut View) {
        let opened = self.submission.open();
        self.has_failed = false;

        // If an unconfirmed trade has survived in the submission's log, it counts from now on.
        let confirmed = self.reference.trades().len();
        if let Ok(entries) = &opened
            && let Some(extra) = entries.get(confirmed)
            && let Some(trade) = self.unconfirmed.iter().find(|trade| records(extra, trade))
        {
            let _ = self.reference.trade(&stand_in(trade));
        }
        self.unconfirmed.clear();

        let rule = DURABLE;
        let texts = |trades: Vec<Entry>| trades.iter().map(describe).collect::<Vec<_>>();
        let name = "the trades in the log";
        expected.equal(name, Ok::<_, String>(texts(self.reference.trades())), rule);
        actual.equal(name, opened.map(texts), rule);
        let name = "WriteAheadLog::recover";
        expected.equal(name, self.reference.recover().map(texts), rule);
        actual.equal(name, self.submission.recover().map(texts), rule);
    }
}

fn show_last_trade((count, last): (usize, Option<Entry>), view: &mut View) {
    let rule =
        "The engine must hold every confirmed trade, and no trade that returned an error. (1.3)";
    view.equal("the number of trades", count, rule);
    let last = last.as_ref().map_or("none".to_owned(), describe);
    view.text("the last trade", last, rule);
}

/// Whether `entry` is the log's record of `trade`.
fn records(entry: &Entry, trade: &Trade) -> bool {
    entry.symbol == trade.symbol
        && finite_or_zero(entry.price) == finite_or_zero(trade.price)
        && finite_or_zero(entry.quantity) == finite_or_zero(trade.quantity)
}

fn is_finite(trade: &Trade) -> bool {
    trade.price.is_finite() && trade.quantity.is_finite()
}

/// The trade with 0 for each number that is not finite. The reference refuses such numbers, but a
/// submission may store them.
pub(super) fn stand_in(trade: &Trade) -> Trade {
    Trade {
        symbol: trade.symbol.clone(),
        price: finite_or_zero(trade.price),
        quantity: finite_or_zero(trade.quantity),
    }
}

fn finite_or_zero(number: f64) -> f64 {
    if number.is_finite() { number } else { 0.0 }
}

fn describe(entry: &Entry) -> String {
    let Entry {
        sequence,
        trade_id,
        symbol,
        side,
        price,
        quantity,
    } = entry;
    let symbol = short(symbol);
    let (price, quantity) = (finite_or_zero(*price), finite_or_zero(*quantity));
    format!("sequence {sequence}, trade_id {trade_id}, {side} {quantity:?} {symbol} at {price:?}")
}
