// Extends `--grep`, so that selecting a step of a story (see story.ts) also selects the steps before it.

/** Returns a suite's tests, including nested ones, in the order that they run. */
const listTests = (suite) => [...suite.tests, ...suite.suites.flatMap(listTests)];

const listStories = (suite) => (suite.isStory ? [suite] : suite.suites.flatMap(listStories));

/** Mocha calls this function on the runner, after it has loaded the test files. */
exports.mochaGlobalSetup = function () {
  // Mocha has a public setter for the filter, but no getter.
  const { _grep: pattern, _invert: isInverted = false } = this;
  const isSelected = (title) => pattern.test(title) !== isInverted;
  const earlierSteps = new Set(
    listStories(this.suite).flatMap((story) => {
      const titles = listTests(story).map((test) => test.fullTitle());
      return titles.slice(0, titles.findLastIndex(isSelected) + 1).filter((title) => !isSelected(title));
    }),
  );
  if (earlierSteps.size > 0) this.grep({ test: (title) => isSelected(title) || earlierSteps.has(title) }, false);
};
