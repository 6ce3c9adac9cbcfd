//! The parts that grade nothing, and so can be tested with libtest.

mod page;
mod similar;
