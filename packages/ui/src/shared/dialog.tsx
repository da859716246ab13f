import { Modal } from "@mantine/core";
import type { ReactNode } from "react";
import { Mantine } from "./mantine.tsx";
import { messages } from "./messages.ts";

interface Props {
  readonly title: string;
  readonly close: () => void;
  readonly size?: string | number;
  /** A click beside a busy dialog does not call `close`. */
  readonly isBusy?: boolean;
  readonly children: ReactNode;
}

/** A dialog that is open for as long as it is mounted. */
export function Dialog({ title, close, size = 520, isBusy, children }: Props): ReactNode {
  return (
    <Mantine>
      <Modal
        opened
        onClose={close}
        title={title}
        size={size}
        closeOnClickOutside={!isBusy}
        closeButtonProps={{ "aria-label": messages.close }}
      >
        {children}
      </Modal>
    </Mantine>
  );
}
