// Included once for the submission and once for the reference. `api` names the crate under test.

use std::sync::Arc;

use node_kit::MemoryDisk;

use super::{Entry, Trade};
use api::{DurableTradingEngine, TradeEntry, WriteAheadLog};

/// An engine with its disk.
pub struct Machine {
    pub disk: MemoryDisk,
    engine: Option<DurableTradingEngine>,
}

impl Machine {
    pub fn new() -> Self {
        let mut machine = Self {
            disk: MemoryDisk::new(),
            engine: None,
        };
        // A failure shows with the first trade.
        let _ = machine.open();
        machine
    }

    /// Opens the log on the disk as it is now.
    pub fn open(&mut self) -> Result<Vec<Entry>, String> {
        self.engine = None;
        let engine = DurableTradingEngine::new(Arc::new(self.disk.clone()));
        self.engine = Some(engine.map_err(|error| error.to_string())?);
        Ok(self.trades())
    }

    pub fn trade(&mut self, trade: &Trade) -> Result<u64, String> {
        let Trade {
            symbol,
            price,
            quantity,
        } = trade;
        let engine = self.engine.as_mut().ok_or("the log is not open")?;
        let id = engine.execute_trade(symbol, "SELL", *price, *quantity);
        id.map_err(|error| error.to_string())
    }

    /// Appends a trade to the log itself, and opens it again.
    pub fn append(&mut self, trade: &Trade, trade_id: u64) -> Result<u64, String> {
        self.engine = None;
        let entry = TradeEntry {
            // The log replaces it.
            sequence: 7,
            trade_id,
            symbol: trade.symbol.clone(),
            side: "BUY".to_owned(),
            price: trade.price,
            quantity: trade.quantity,
        };
        let log = WriteAheadLog::new(Arc::new(self.disk.clone()));
        let sequence = log.and_then(|mut log| log.append(entry));
        let sequence = sequence.map_err(|error| error.to_string())?;
        self.open()?;
        Ok(sequence)
    }

    /// What the engine has in memory.
    pub fn trades(&self) -> Vec<Entry> {
        let engine = self.engine.as_ref();
        entries(engine.map_or(&[], DurableTradingEngine::get_trades))
    }

    /// How many trades the engine has in memory, and the last of them.
    pub fn last_trade(&self) -> (usize, Option<Entry>) {
        let engine = self.engine.as_ref();
        let trades = engine.map_or(&[][..], DurableTradingEngine::get_trades);
        (trades.len(), trades.last().map(entry))
    }

    /// What the disk has.
    pub fn recover(&self) -> Result<Vec<Entry>, String> {
        let trades = WriteAheadLog::recover(&self.disk);
        trades
            .map(|trades| entries(&trades))
            .map_err(|error| error.to_string())
    }
}

fn entries(trades: &[TradeEntry]) -> Vec<Entry> {
    trades.iter().map(entry).collect()
}

fn entry(trade: &TradeEntry) -> Entry {
    Entry {
        sequence: trade.sequence,
        trade_id: trade.trade_id,
        symbol: trade.symbol.clone(),
        side: trade.side.clone(),
        price: trade.price,
        quantity: trade.quantity,
    }
}
