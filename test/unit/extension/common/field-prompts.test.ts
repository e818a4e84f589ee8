import assert from 'node:assert/strict';
import { ENTRY_TYPES } from '../../../../core/model/entry/entry-types';
import { INPUT_FIELDS } from '../../../../core/model/fields/field-table';
import { parseFieldArguments } from '../../../../extension/common/field-prompts';

describe("the arguments of the editor's commands for a new entry", () => {
  it('are either used or reported, and every text field of the type is used', () => {
    for (const type of ENTRY_TYPES)
      for (const { name, input, types } of INPUT_FIELDS) {
        const { values, warning } = parseFieldArguments(type, { title: 'Title', [name]: 'value' });
        const isReported = warning?.startsWith(`Ignored arguments: ${name}.`) === true;
        assert.notEqual(values[name] === 'value', isReported, `${type} ${name}`);
        if (input === 'text') assert.equal(isReported, !(type in types), `${type} ${name}`);
      }
  });

  it("are reported if they are misspelled or aren't text", () => {
    const { values, warning } = parseFieldArguments('learning', { title: 'Title', leson: 'Text', context: 3 });
    assert.deepEqual(values, { title: 'Title' });
    assert.match(warning ?? '', /^Ignored arguments: leson, context\./);
  });

  it('give no warning for what a menu passes', () => {
    for (const argument of [undefined, 'text', { scheme: 'file', path: '/a' }, { id: 'row', kind: 'entry' }])
      assert.deepEqual(parseFieldArguments('decision', argument), { values: {}, warning: undefined });
  });
});
