package identitycmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/importer"
)

const renameFlag = "rename-keys"

// chooseKeptDirs finds the old directories whose keys are not renamed: older copies, and those that are read-only. It
// fails if --rename-keys is given, and contradicts that.
func (m *importFlags) chooseKeptDirs(ui *terminal.UI, plans []*importer.Plan) error {
	mustRename := m.set.Changed(renameFlag) && m.rename
	for _, plan := range plans {
		readOnly := plan.CheckWritable()
		switch {
		case mustRename && readOnly != nil:
			return fmt.Errorf("the old keys cannot be renamed: %w; make the directory writable, or omit --%s",
				readOnly, renameFlag)
		case mustRename:
		case readOnly != nil, m.isOlder:
			m.keptDirs = append(m.keptDirs, plan.Dir)
			fmt.Fprintf(ui.Stdout, "the keys in %s will not be renamed: it is read-only or an older copy\n", plan.Dir)
		case !m.rename:
			return command.Usagef("--%s=false would let the node in %s sign again; it requires --older-copy or a "+
				"read-only directory", renameFlag, plan.Dir)
		}
	}
	return nil
}

// confirmation returns what the operator states before an import.
func (m *importFlags) confirmation() string {
	if len(m.keptDirs) == 0 {
		return soleSigner
	}
	return fmt.Sprintf("%s\nThe keys in %s stay usable. Also confirm that you have removed them from the old node.",
		soleSigner, strings.Join(m.keptDirs, ", "))
}

// takeKey stores a key here after it has renamed it in the old directories. So two nodes never have it at once, even
// if the command is interrupted.
func (m *importFlags) takeKey(keys *importer.Keys, identity *importer.Identity) error {
	if err := keys.Expect(identity); err != nil {
		return err
	}
	if err := identity.RenameKey(m.keptDirs...); err != nil {
		return err
	}
	return keys.Place(identity)
}

// reportOldKeys says what has become of the keys in the old directories.
func (m *importFlags) reportOldKeys(ui *terminal.UI) {
	isKept := func(dir string) bool { return slices.Contains(m.keptDirs, dir) }
	renamed := slices.DeleteFunc(slices.Clone(m.args), isKept)
	if len(renamed) > 0 {
		fmt.Fprintf(ui.Stdout, "renamed the keys in %s to *.key.moved\n", strings.Join(renamed, ", "))
	}
	if len(m.keptDirs) > 0 {
		fmt.Fprintf(ui.Stdout, "never start a node with the keys in %s again\n", strings.Join(m.keptDirs, ", "))
	}
}
