import assert from 'node:assert/strict';
import { describeRejection } from '../../../../cli/mcp/review-tools';
import { HubError } from '../../../../core/base/errors';

describe('explaining a rejected entry to an agent', () => {
  it('leaves overwriting to the user, however the conflict is worded', () => {
    for (const message of ['To overwrite it: ctx share --id 1 --replace', 'Run "ctx share --id 1 --replace".'])
      assert.match(describeRejection(new HubError('id_conflict', message)), /only if the user asks/);
  });
});
