/**
 * Keeps new unread entries out of collapsed groups. VS Code has no way to expand a node without showing its view, but
 * it starts afresh with a node whose ID has changed. This module does not import `vscode`.
 */
export interface Group {
  readonly name: string;
  /** When its newest unread entry arrived. */
  readonly unreadTime?: string | undefined;
}

interface GroupState {
  readonly id: string;
  readonly isOpen: boolean;
  /** The group's `unreadTime` when it was collapsed. */
  readonly seenTime: string;
}

export class GroupStates {
  private readonly states = new Map<string, GroupState>();

  /** Changes the ID only if it must, because redrawing a whole group loses a click on any of its rows. */
  update({ name, unreadTime = '' }: Group): GroupState {
    const previous = this.states.get(name) ?? { id: name, isOpen: true, seenTime: '' };
    const mustOpen = !previous.isOpen && unreadTime > previous.seenTime;
    const state = mustOpen ? { ...previous, id: `${name} ${unreadTime}`, isOpen: true } : previous;
    this.states.set(name, state);
    return state;
  }

  collapse(group: Group): void {
    this.states.set(group.name, { ...this.update(group), isOpen: false, seenTime: group.unreadTime ?? '' });
  }

  expand(group: Group): void {
    this.states.set(group.name, { ...this.update(group), isOpen: true });
  }
}
