// The released version of `answers_exporter_side.rs`, for overlays that include it under this name.

use testbed::{Side, View};

use super::super::receiver::receiver;
use super::Answer;
use api::{JaegerExporter, SpanBuilder, SpanExporter};

pub struct Exporter(JaegerExporter);

impl Exporter {
    pub fn new(answers: &[Answer]) -> Self {
        let answers: Vec<_> = answers
            .iter()
            .map(|Answer(status, body)| (*status, *body))
            .collect();
        Self(JaegerExporter::new(receiver(&answers).0))
    }
}

impl Side<Answer> for Exporter {
    fn apply(&mut self, _: &Answer, view: &mut View) {
        let outcome = self.0.export(vec![SpanBuilder::new("x").start().end()]);
        let rule = match outcome {
            Ok(()) => {
                "`export` must return `Ok` if the receiver answers with a 2xx status, whatever the body is. (1.14)"
            }
            Err(_) => {
                "`export` must return an error unless the receiver answers with a 2xx status. (1.14)"
            }
        };
        view.equal(
            "whether export() is Ok after this answer",
            outcome.is_ok(),
            rule,
        );
        let rule = "`rejected()` must return the sum of the `rejectedSpans` fields in all of the receiver's \
                    `partialSuccess` answers so far. (1.14)";
        view.equal("rejected()", self.0.rejected(), rule);
    }
}
