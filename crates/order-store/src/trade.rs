//! Trades that are logged before they count.

use std::io;
use std::sync::Arc;

use node_kit::Disk;

use crate::{TradeEntry, WriteAheadLog};

/// Trades in memory, each of which is also in a log on disk.
#[derive(Debug)]
pub struct DurableTradingEngine {
    // solution
    log: WriteAheadLog,
    trades: Vec<TradeEntry>,
    // end solution
}

impl DurableTradingEngine {
    /// Loads the trades from the disk.
    pub fn new(disk: Arc<dyn Disk>) -> io::Result<Self> {
        let trades = WriteAheadLog::recover(&*disk)?;
        let log = WriteAheadLog::new(disk)?;
        Ok(Self { log, trades })
    }

    /// Records a trade, and returns its id once it is synced. After an error, the trade does not
    /// count.
    pub fn execute_trade(
        &mut self,
        symbol: &str,
        side: &str,
        price: f64,
        quantity: f64,
    ) -> io::Result<u64> {
        let mut trade = TradeEntry {
            sequence: 0,
            trade_id: self.trades.last().map_or(0, |last| last.trade_id) + 1,
            symbol: symbol.to_owned(),
            side: side.to_owned(),
            price,
            quantity,
        };
        trade.sequence = self.log.append(trade.clone())?;
        let id = trade.trade_id;
        self.trades.push(trade);
        Ok(id)
    }

    /// All trades, in order.
    pub fn get_trades(&self) -> &[TradeEntry] {
        &self.trades
    }
}
