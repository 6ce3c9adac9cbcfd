//! Beyond the handout: reads the logs of version 0.1.0 of this reference. A solution needs only
//! `serde_json::from_slice` here.

use serde_json::Value;

use super::Record;

/// Reads a record without the orders that have no price or no quantity.
///
/// Version 0.1.0 wrote `null` for numbers such as `NaN`. No other node could read such an order, so
/// none was accepted.
pub(super) fn read_record(record: &[u8]) -> serde_json::Result<Record> {
    let read = serde_json::from_slice(record);
    if read.is_ok() {
        return read;
    }
    let mut record: Value = serde_json::from_slice(record)?;
    if let Some(items) = record.get_mut("Items").and_then(Value::as_array_mut) {
        items.retain(|item| {
            let order = item.get("Order");
            order.is_none_or(|order| !order["price"].is_null() && !order["quantity"].is_null())
        });
    }
    serde_json::from_value(record)
}
