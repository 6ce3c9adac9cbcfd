//! The retry budget.

/// A token bucket that allows an initial burst of retries, and then one for every ten calls.
#[derive(Debug, Clone)]
pub struct RetryBudget {
    // solution
    /// The balance, in tenths of a retry. It never exceeds `most`, or 10 if `most` is 0.
    tenths: u64,
    most: u64,
    // end solution
}

impl RetryBudget {
    /// Starts with `burst` retries and never holds more. With a `burst` of 0 it starts empty and can
    /// hold one.
    pub fn new(burst: u64) -> Self {
        let tenths = burst.saturating_mul(10);
        Self {
            tenths,
            most: tenths,
        }
    }

    /// Records a new call, which adds a tenth of a retry to the budget.
    pub fn on_call(&mut self) {
        self.tenths = self.tenths.saturating_add(1).min(self.most.max(10));
    }

    /// Returns whether a retry may happen now, and if so takes it from the budget.
    pub fn may_retry(&mut self) -> bool {
        let rest = self.tenths.checked_sub(10);
        self.tenths = rest.unwrap_or(self.tenths);
        rest.is_some()
    }
}
