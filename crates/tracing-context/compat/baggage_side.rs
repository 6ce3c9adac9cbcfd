// The released version of `baggage_calls_side.rs`, for overlays that include it under this name.

use testbed::{Side, View};

use super::super::Headers;
use super::{Call, are_encoded, arrives};
use api::{Baggage, BaggagePropagator};

#[derive(Default)]
pub struct Luggage(Baggage);

impl Side<Call> for Luggage {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let baggage = &mut self.0;
        match call {
            Call::Set(key, value) => baggage.set(key.as_str(), value.as_str()),
            Call::SetWithProperties(key, value, properties) => {
                baggage.set_with_properties(key.as_str(), value.as_str(), properties.clone());
            }
            Call::Remove(key) => baggage.remove(key),
            Call::Extract(header) => {
                *baggage = BaggagePropagator.extract(&Headers::of(&[("baggage", header)]));
            }
        }
        let mut entries: Vec<_> = baggage.iter().collect();
        entries.sort_unstable();
        let rule = match call {
            Call::Extract(_) => {
                "`extract` must decode and keep every valid entry of the header, and skip only the malformed ones. \
                 (1.7)"
            }
            _ => {
                "Baggage must keep each entry exactly as it was set, until the entry is replaced or removed. (1.7)"
            }
        };
        view.equal("iter(), sorted,", &entries, rule);
        for key in ["a", "user", "p"] {
            let shown = (baggage.get(key), baggage.properties(key));
            let rule = "`get` and `properties` must return the value and the properties of the entry with exactly \
                        this key. (1.7)";
            view.equal(format!("get({key:?}) and its properties()"), shown, rule);
        }
        let mut headers = Headers(Vec::new());
        BaggagePropagator.inject(baggage, &mut headers);
        let rule = "`inject` must send one `baggage` header if there are entries, and no header if there are none. (1.7)";
        view.equal(
            "the number of headers after inject()",
            headers.0.len(),
            rule,
        );
        let name = "each `%` in the header begins an encoded byte";
        let rule = "A `%` in a value must itself be percent-encoded, as `%25`. (1.7)";
        view.holds(name, are_encoded(&headers), rule);
        let name = "what the next service reads, as (key, value, properties),";
        let rule = "Values and properties must arrive as they were set. To ensure this, percent-encode `%` and \
                    every character that the header does not allow. (1.7)";
        view.equal(name, arrives(&headers), rule);
        let back = BaggagePropagator.extract(&headers);
        let mut entries: Vec<_> = back.iter().collect();
        entries.sort_unstable();
        let name = "iter() after inject() and extract(), sorted,";
        view.equal(
            name,
            entries,
            "After `inject` and `extract`, every value must be exactly as it was set. (1.7)",
        );
    }
}
