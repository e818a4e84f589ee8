/** The names that match the mention at a text area's cursor. The focus stays in the text area. */

import { useRef, useState } from 'preact/hooks';
import { findMentionAtCursor, replaceMention, type TypedText } from '../../model/entry/mention-typing';
import { completeMention } from '../../model/entry/mentions';

const MAX_LISTED_NAMES = 8;

const readTyped = (input: HTMLTextAreaElement): TypedText => ({ text: input.value, cursor: input.selectionEnd });

export function insertText(text: string): void {
  // oxlint-disable-next-line typescript/no-deprecated -- This is the only way to insert text that Undo can reverse.
  document.execCommand('insertText', false, text);
}

/** `typed` is what follows the `@`. The other fields are what the user has done with the list since typing that. */
interface Choice {
  readonly typed: string | undefined;
  readonly index?: number;
  readonly isClosed?: boolean;
}

/** Returns the list, and the functions to which the text area passes its events. */
export function useMentionList(
  getInput: () => HTMLTextAreaElement | null,
  listUsers: () => Promise<readonly string[]>,
) {
  const [users, setUsers] = useState<readonly string[]>([]);
  const [choice, setChoice] = useState<Choice>({ typed: undefined });
  const lastTyped = useRef<string | undefined>(undefined);

  const { typed, isClosed = false } = choice;
  const found = typed === undefined || isClosed ? [] : completeMention(typed, users).slice(0, MAX_LISTED_NAMES);
  const exactIndex = found.indexOf(typed ?? '');
  const names = found.length === 1 && exactIndex === 0 ? [] : found;
  const index = choice.index ?? Math.max(0, exactIndex);

  function update(): void {
    const input = getInput();
    const mention =
      input === null || input !== document.activeElement ? undefined : findMentionAtCursor(readTyped(input));
    if (mention === lastTyped.current) return;
    if (lastTyped.current === undefined) listUsers().then(setUsers, () => undefined);
    lastTyped.current = mention;
    setChoice({ typed: mention });
  }

  function insert(name = ''): void {
    const input = getInput();
    if (input === null) return;
    const { start, end, text } = replaceMention(readTyped(input), name);
    input.setSelectionRange(start, end);
    insertText(text);
    setChoice({ typed: lastTyped.current, isClosed: true });
  }

  /** @returns whether the key was meant for the list */
  function handleKey(key: string): boolean {
    if (names.length === 0) return false;
    if (key === 'ArrowDown') setChoice({ typed, index: (index + 1) % names.length });
    else if (key === 'ArrowUp') setChoice({ typed, index: (index + names.length - 1) % names.length });
    else if (key === 'Escape') setChoice({ typed, isClosed: true });
    else if (key === 'Enter' || key === 'Tab') insert(names[index]);
    else return false;
    return true;
  }

  const list = (
    <ul
      id="mention-list"
      role="listbox"
      aria-label="Matching users"
      hidden={names.length === 0}
      ref={(element) => {
        if (names.length > 0) element?.scrollIntoView({ block: 'nearest' });
      }}
      onMouseDown={(event) => event.preventDefault()}
    >
      {names.map((name, position) => (
        <li
          key={name}
          id={`mention-${position}`}
          role="option"
          aria-selected={position === index}
          onClick={() => insert(name)}
        >
          @{name}
        </li>
      ))}
    </ul>
  );
  const activeId = names.length === 0 ? undefined : `mention-${index}`;
  return { list, activeId, isUnfinished: names.length > 0 && exactIndex === -1, update, handleKey };
}
