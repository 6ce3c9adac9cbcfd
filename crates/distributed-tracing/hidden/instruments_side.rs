// One side of the comparison of instruments: `api` is the reference or the submission.

use testbed::{Side, View};
use tokio::runtime::{Builder, Runtime};

use super::Call;
use api::Meter;

const TOTAL: &str = "`get` must return the sum of the values added under this name in this meter \
    or its clones. Negative values are ignored. (1.10)";
const VALUES: &str = "`values` must return the finite values recorded under this name in this \
    meter or its clones, the oldest first. (1.10)";
const PERCENTILE: &str = "`percentile(p)` returns the smallest recorded value that at least p \
    percent of the values do not exceed. A p outside 0 to 100 counts as the nearer of these \
    two. (1.10)";

pub struct Meters {
    runtime: Runtime,
    meters: [Meter; 2],
}

impl Meters {
    pub fn new() -> Self {
        Self {
            runtime: Builder::new_current_thread().build().unwrap(),
            meters: [Meter::new("checkout"), Meter::new("checkout")],
        }
    }
}

impl Side<Call> for Meters {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.runtime.block_on(async {
            match *call {
                Call::Add(meter, name, value) => {
                    self.meters[meter].counter(name).add(value).await;
                    let total = self.meters[meter].counter(name).get().await;
                    view.equal("get()", total, TOTAL);
                }
                Call::Record(meter, name, value) => {
                    self.meters[meter].histogram(name).record(value).await;
                    let values = self.meters[meter].histogram(name).values().await;
                    view.equal("values()", values, VALUES);
                }
                Call::RecordWithBounds(meter, name, value) => {
                    let histogram = self.meters[meter].histogram_with_bounds(name, &[1.0]);
                    histogram.record(value).await;
                    view.equal("values()", histogram.values().await, VALUES);
                }
                Call::Percentile(meter, name, p) => {
                    let found = self.meters[meter].histogram(name).percentile(p).await;
                    view.equal("percentile()", found, PERCENTILE);
                }
            }
        });
    }
}
