//! Random trades, disk failures and crashes, for the tests of the log.

use std::fmt::{self, Debug, Formatter};
use std::sync::Arc;

use node_kit::{Disk, MemoryDisk};
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use crate::DurableTradingEngine;

/// A trade that is to be executed.
#[derive(Clone)]
pub(super) struct Trade {
    pub(super) symbol: String,
    pub(super) price: f64,
    pub(super) quantity: f64,
}

impl Trade {
    /// One unit at a price of 1.
    pub(super) fn of(symbol: &str) -> Self {
        Self {
            symbol: symbol.to_owned(),
            price: 1.0,
            quantity: 1.0,
        }
    }
}

impl Debug for Trade {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Self {
            symbol,
            price,
            quantity,
        } = self;
        write!(formatter, "{quantity:?} {} at {price:?}", short(symbol))
    }
}

#[derive(Clone)]
pub(super) enum Call {
    Trade(Trade),
    /// This many small trades.
    Trades(u64),
    /// A trade that is appended to the log itself.
    Append(Trade),
    /// A trade during which the disk fails at this operation. It works again afterwards.
    TradeWhileDiskFails {
        operation: u64,
        trade: Trade,
    },
    /// From this operation on the disk fails, until it is repaired or replaced.
    DiskFailsAt(u64),
    /// The disk has room for this many more bytes.
    DiskIsNearlyFull(u64),
    DiskWorksAgain,
    Restart,
    /// The machine loses power; `seed` draws which of the unsynced data is left.
    Crash {
        seed: u64,
    },
    /// The machine loses power again while the log is opened.
    CrashWhileOpening {
        at: u64,
        seed: u64,
    },
    /// A crash leaves this many zeros, because the file grew before its content was written.
    ZerosAtTheEnd(u64),
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Trade(trade) => write!(f, "execute_trade of {trade:?}"),
            Self::Trades(count) => write!(f, "{count} small trades"),
            Self::Append(trade) => write!(f, "WriteAheadLog::append of {trade:?}"),
            Self::TradeWhileDiskFails { operation, trade } => write!(
                f,
                "execute_trade of {trade:?}, whose disk operation {operation} fails"
            ),
            Self::DiskFailsAt(operation) => {
                write!(f, "the disk fails from its operation {operation} on")
            }
            Self::DiskIsNearlyFull(room) => write!(f, "the disk has room for {room} more bytes"),
            Self::DiskWorksAgain => write!(f, "the disk works again"),
            Self::Restart => write!(f, "a restart"),
            Self::Crash { .. } => write!(f, "a power failure"),
            Self::CrashWhileOpening { at, .. } => write!(
                f,
                "a power failure, and another at disk operation {at} of the restart"
            ),
            Self::ZerosAtTheEnd(zeros) => {
                write!(f, "a power failure that leaves {zeros} zeros at the end")
            }
        }
    }
}

fn trades() -> BoxedStrategy<Trade> {
    let long = "x".repeat(10_000);
    let texts = [
        "BTC/USD",
        "A|B",
        "two\nlines\r\n",
        " ",
        "",
        "\0\0\0\0\0\0\0\0",
        "\"{[\\",
        "ö €",
        &long,
    ];
    let texts = texts.map(str::to_owned).to_vec();
    let characters = vec(any::<char>(), 0..60).prop_map(String::from_iter);
    let symbol = prop_oneof![3 => select(texts), 1 => characters];
    let number = || {
        let usual = select(vec![1.0, 0.25, 42_000.5, 0.1 + 0.2, f64::MAX, 5e-324]);
        let strange = select(vec![f64::NAN, f64::INFINITY, f64::NEG_INFINITY]);
        prop_oneof![9 => usual, 1 => strange]
    };
    (symbol, number(), number()).prop_map(|(symbol, price, quantity)| Trade {
        symbol,
        price,
        quantity,
    })
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        16 => trades().prop_map(Call::Trade),
        1 => Just(Call::Trades(20)),
        2 => trades().prop_map(Call::Append),
        4 => (1..3_u64, trades())
            .prop_map(|(operation, trade)| Call::TradeWhileDiskFails { operation, trade }),
        3 => (1..5_u64).prop_map(Call::DiskFailsAt),
        2 => select(vec![0, 5, 60]).prop_map(Call::DiskIsNearlyFull),
        5 => Just(Call::DiskWorksAgain),
        3 => Just(Call::Restart),
        4 => any::<u64>().prop_map(|seed| Call::Crash { seed }),
        3 => (1..5_u64, any::<u64>()).prop_map(|(at, seed)| Call::CrashWhileOpening { at, seed }),
        2 => select(vec![1, 8, 4096]).prop_map(Call::ZerosAtTheEnd),
    ];
    vec(call, 1..25)
}

/// Applies a call's fault to the disk, and updates `is_faulty`, which says whether writes may fail.
/// Returns whether the machine has restarted, so that the log must be opened again.
pub(super) fn happens_to(disk: &mut MemoryDisk, is_faulty: &mut bool, call: &Call) -> bool {
    match call {
        Call::Trade(_) | Call::Trades(_) | Call::Append(_) | Call::TradeWhileDiskFails { .. } => {
            return false;
        }
        Call::DiskFailsAt(operation) => {
            disk.fail_at(*operation);
            *is_faulty = true;
            return false;
        }
        Call::DiskIsNearlyFull(room) => {
            disk.capacity(Some(disk.bytes().len() as u64 + room));
            *is_faulty = true;
            return false;
        }
        Call::DiskWorksAgain => {
            disk.mend();
            disk.capacity(None);
            *is_faulty = false;
            return false;
        }
        // What was written and not synced may be there after a restart, and not after a crash.
        Call::Restart if *is_faulty => *disk = disk.crash(0),
        Call::Restart => {}
        Call::Crash { seed } => *disk = disk.crash(*seed),
        Call::CrashWhileOpening { at, seed } => {
            *disk = disk.crash(*seed);
            disk.capacity(None);
            disk.fail_at(*at);
            let _ = DurableTradingEngine::new(Arc::new(disk.clone()));
            *disk = disk.crash(seed ^ 1);
        }
        Call::ZerosAtTheEnd(zeros) => {
            *disk = disk.crash(0);
            disk.capacity(None);
            let grown = disk.set_len(disk.bytes().len() as u64 + zeros);
            grown.and_then(|()| disk.sync()).expect("the disk works");
        }
    }

    // A machine restarts with a disk that works.
    disk.mend();
    disk.capacity(None);
    *is_faulty = false;
    true
}

/// A long symbol is shown as its length and checksum.
pub(super) fn short(symbol: &str) -> String {
    if symbol.len() <= 80 {
        return format!("{symbol:?}");
    }
    let checksum = crc32fast::hash(symbol.as_bytes());
    format!("{} bytes with CRC {checksum:08x}", symbol.len())
}
