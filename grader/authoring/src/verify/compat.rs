//! The paths by which programs written for earlier releases reach [`crate::student_tests`].

pub use crate::student_tests::{
    GradedTest, GradedTests, GradingError, GradingError as GradingFault, Section, TestsError,
    TestsError as TestsFault, TestsGrader, grade_tests,
};
