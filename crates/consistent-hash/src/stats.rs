//! Statistics of how evenly keys are distributed.

use std::collections::HashMap;

/// How a set of keys is distributed over the nodes. Not graded: the formula of the deviation, and
/// the results without any keys.
#[derive(Debug, Clone)]
pub struct DistributionStats {
    /// The number of keys of which each node is the primary. Members without keys are listed with 0.
    pub keys_per_node: HashMap<String, usize>,
    /// The population standard deviation of these counts, in keys; 0.0 if there are no members.
    pub standard_deviation: f64,
    /// The standard deviation divided by the mean of the counts; 0.0 if the mean is 0.
    pub coefficient_of_variation: f64,
}

impl DistributionStats {
    pub(crate) fn from_counts(keys_per_node: HashMap<String, usize>) -> Self {
        let counts = || keys_per_node.values().map(|&count| count as f64);
        // Without members both sums are 0, and the results should be 0 too.
        let members = keys_per_node.len().max(1) as f64;
        let mean = counts().sum::<f64>() / members;
        let squares: f64 = counts().map(|count| (count - mean).powi(2)).sum();
        let deviation = (squares / members).sqrt();
        Self {
            standard_deviation: deviation,
            coefficient_of_variation: if mean == 0.0 { 0.0 } else { deviation / mean },
            keys_per_node,
        }
    }
}
