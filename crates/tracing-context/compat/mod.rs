// Former names, which the grader adds to this module for older overlays.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, Scope, ScopedJoinHandle};

use testbed::strategy::{
    BoxedStrategy, Index, Just, Strategy, any, option, prop_oneof, select, vec,
};

use crate::{AlwaysOnSampler, SpanExporter, TraceContext, Tracer};

use self::header_inputs::{
    Headers, SPAN, TRACE, context, damaged, digits, parent_header, tracestates as lists,
};
use self::numbered_spans::{describe_names as runs, describe_range as numbers, end_all, tracer};
use self::scheduling::{
    ROUNDS, begin_call as begin, drop_in_a_panic, let_other_threads_run as others_get_their_turn,
};
