//! Compares the submission's log with the reference's after each call.

use testbed::View;

use super::log_calls::{Call, Trade, happens_to, short};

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
    is_faulty: bool,
    /// Whether the disk has failed since the log was opened. Its content is unknown then, so the log may refuse trades.
    has_failed: bool,
    /// What was tried in vain since the last success: a crash may leave one of them in the log.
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

    pub(super) fn apply(&mut self, call: &Call, right: &mut View, found: &mut View) {
        self.has_failed |= matches!(
            call,
            Call::DiskFailsAt(_) | Call::TradeWhileDiskFails { .. }
        );
        match call {
            Call::Trade(trade) => self.trade(trade, right, found),
            Call::Trades(count) => {
                let trade = Trade {
                    symbol: "one of many".to_owned(),
                    price: 1.0,
                    quantity: 1.0,
                };
                (0..*count).for_each(|_| self.trade(&trade, right, found));
            }
            Call::Append(trade) => self.append(trade, right, found),
            Call::TradeWhileDiskFails { operation, trade } => {
                if !self.is_faulty {
                    self.submission.disk.fail_at(*operation);
                    self.is_faulty = true;
                    self.trade(trade, right, found);
                    self.submission.disk.mend();
                    self.is_faulty = false;
                }
            }
            _ => {
                let mut is_unsynced = self.is_faulty || !self.unconfirmed.is_empty();
                let disk = &mut self.submission.disk;
                if happens_to(disk, &mut is_unsynced, call) {
                    self.open(right, found);
                }
                self.is_faulty = is_unsynced;
            }
        }
        let rule = "The engine must hold every confirmed trade, and no trade that returned an error. (1.3)";
        let (expected, shown) = (self.reference.last_trade(), self.submission.last_trade());
        right.equal("the number of trades", expected.0, rule);
        found.equal("the number of trades", shown.0, rule);
        right.text(
            "the last trade",
            expected.1.as_ref().map_or("none".to_owned(), text),
            rule,
        );
        found.text(
            "the last trade",
            shown.1.as_ref().map_or("none".to_owned(), text),
            rule,
        );
    }

    fn trade(&mut self, trade: &Trade, right: &mut View, found: &mut View) {
        let id = self.submission.trade(trade);
        if id.is_err() && (self.is_faulty || self.has_failed || !is_number(trade)) {
            self.unconfirmed.push(trade.clone());
            return;
        }
        self.unconfirmed.clear();
        let rule = "`execute_trade` returns the id of the new trade. Ids start at 1 and increase by 1, even \
                    across restarts. (1.3)";
        right.equal(
            "execute_trade",
            self.reference.trade(&stand_in(trade)),
            rule,
        );
        found.equal("execute_trade", id, rule);
    }

    fn append(&mut self, trade: &Trade, right: &mut View, found: &mut View) {
        if self.is_faulty || !is_number(trade) {
            return;
        }
        // First what a failed trade has left.
        self.open(right, found);
        let id = self.reference.trades().len() as u64 + 1;
        let rule = "`append` returns the sequence number of the new record. These numbers start at 1 and \
                    increase by 1, even across restarts. (1.3)";
        right.equal("append", self.reference.append(trade, id), rule);
        found.equal("append", self.submission.append(trade, id), rule);
    }

    fn open(&mut self, right: &mut View, found: &mut View) {
        let shown = self.submission.open();
        self.has_failed = false;
        let count = self.reference.trades().len();
        // An unconfirmed trade may be in the log: then it counts.
        let last = shown.iter().flatten().nth(count);
        let kept = last.and_then(|last| {
            let mut tried = self.unconfirmed.iter();
            let numbers = (finite(last.price), finite(last.quantity));
            let is_it = |trade: &&Trade| {
                trade.symbol == last.symbol
                    && (finite(trade.price), finite(trade.quantity)) == numbers
            };
            tried.find(is_it).cloned()
        });
        if let Some(kept) = kept {
            let _ = self.reference.trade(&stand_in(&kept));
        }
        self.unconfirmed.clear();
        let rule = "Every trade that was confirmed must still be in the log, unchanged and in order, after any \
                    crash or restart. (1.3)";
        let texts = |trades: Vec<Entry>| trades.iter().map(text).collect::<Vec<_>>();
        let name = "the trades in the log";
        right.equal(name, Ok::<_, String>(texts(self.reference.trades())), rule);
        found.equal(name, shown.map(texts), rule);
        let name = "WriteAheadLog::recover";
        right.equal(name, self.reference.recover().map(texts), rule);
        found.equal(name, self.submission.recover().map(texts), rule);
    }
}

fn is_number(trade: &Trade) -> bool {
    trade.price.is_finite() && trade.quantity.is_finite()
}

/// The reference refuses prices that are no numbers. A submission may keep them.
pub(super) fn stand_in(trade: &Trade) -> Trade {
    Trade {
        symbol: trade.symbol.clone(),
        price: finite(trade.price),
        quantity: finite(trade.quantity),
    }
}

fn finite(number: f64) -> f64 {
    if number.is_finite() { number } else { 0.0 }
}

fn text(entry: &Entry) -> String {
    let Entry {
        sequence,
        trade_id,
        symbol,
        side,
        price,
        quantity,
    } = entry;
    let symbol = short(symbol);
    let (price, quantity) = (finite(*price), finite(*quantity));
    format!("sequence {sequence}, trade_id {trade_id}, {side} {quantity:?} {symbol} at {price:?}")
}
