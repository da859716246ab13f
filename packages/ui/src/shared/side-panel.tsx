import { Drawer } from "@mantine/core";
import type { ReactNode } from "react";
import { Mantine } from "./mantine.tsx";
import { messages } from "./messages.ts";

interface Props {
  readonly title: string;
  readonly isOpen: boolean;
  readonly close: () => void;
  readonly children: ReactNode;
}

/** A drawer that opens without leaving the page, for the details of a row or for more links on a narrow screen. */
export function SidePanel({ title, isOpen, close, children }: Props): ReactNode {
  return (
    <Mantine>
      <Drawer opened={isOpen} onClose={close} title={title} position="right" closeButtonProps={{ "aria-label": messages.close }}>
        {children}
      </Drawer>
    </Mantine>
  );
}
