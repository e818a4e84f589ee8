/** The question that the editor asks before it follows a source. */

import assert from 'node:assert/strict';
import { formatReviewQuestion } from '../../../../extension/rules/review-question';

describe('the Follow question', () => {
  const update = { source: 'platform', isNewSource: true };

  it('mentions the report to the hub only if the project has a hub', () => {
    assert.match(formatReviewQuestion(update, 'shop', true), /hub will show which rules shop follows/);
    assert.doesNotMatch(formatReviewQuestion(update, 'shop', false), /hub/);
  });
});
