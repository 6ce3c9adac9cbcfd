// This file is compiled twice, with `api` as the reference and as the submission.

use testbed::{Side, View};

use super::super::receiver::{StopGuard, guarded_receiver};
use super::Answer;
use api::{JaegerExporter, SpanBuilder, SpanExporter};

/// An exporter whose receiver gives the generated answers in turn.
pub struct Exporter {
    jaeger: JaegerExporter,
    _server: StopGuard,
}

impl Exporter {
    pub fn new(answers: &[Answer]) -> Self {
        let answers: Vec<_> = answers
            .iter()
            .map(|answer| (answer.status, answer.body))
            .collect();
        let (endpoint, _, server) = guarded_receiver(&answers);
        Self {
            jaeger: JaegerExporter::new(endpoint),
            _server: server,
        }
    }
}

impl Side<Answer> for Exporter {
    fn apply(&mut self, _: &Answer, view: &mut View) {
        let span = SpanBuilder::new("x").start().end();
        let outcome = self.jaeger.export(vec![span]);
        let rule = match outcome {
            Ok(()) => {
                "`export` must return `Ok` if the receiver answers with a 2xx status, \
                whatever the body is. (1.14)"
            }
            Err(_) => {
                "`export` must return an error unless the receiver answers with a 2xx \
                status. (1.14)"
            }
        };
        view.equal(
            "whether export() is Ok after this answer",
            outcome.is_ok(),
            rule,
        );

        let rule = "`rejected()` must return the sum of the `rejectedSpans` fields in all of the \
            receiver's `partialSuccess` answers so far. (1.14)";
        view.equal("rejected()", self.jaeger.rejected(), rule);
    }
}
