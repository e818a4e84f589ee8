/**
 * Like `describe`, for tests that each continue from the state that the previous one left. A story stops at its first
 * failed step, and selecting a step with `--grep` also runs the steps before it (see story-selection.cjs).
 */
export function story(title: string, define: (this: Mocha.Suite) => void): void {
  describe(title, function () {
    Object.assign(this, { isStory: true });
    let hasFailed = false;
    beforeEach(function () {
      if (hasFailed) this.skip();
    });
    afterEach(function () {
      hasFailed ||= this.currentTest?.state === 'failed';
    });
    define.call(this);
  });
}
